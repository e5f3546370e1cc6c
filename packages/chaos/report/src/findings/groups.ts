import { type FindingWithEvidence, failsRun, findingsOf, groupBy, type Level, levels } from '@qflow/core';

/** The findings of one cause. The first is shown for all. */
export type Group = readonly [FindingWithEvidence, ...FindingWithEvidence[]];

const STATUSES = ['new', 'warning', 'accepted'];

const rankOf = ({ status, level }: FindingWithEvidence): number =>
  (Number(status === 'accepted') * levels.length + levels.indexOf(level)) * STATUSES.length + STATUSES.indexOf(status);

/** Two findings have one cause if they share any of these. */
function causesOf({ occurrences, status, level, check, places: [place] }: FindingWithEvidence): readonly string[] {
  const [ofCase] = findingsOf(occurrences[0].check);
  const line = level !== 'note' && place?.line !== undefined && `${check} ${place.file}:${place.line}`;
  const kind = level === 'note' || status === 'accepted' ? `${level} ${status}` : '';
  return [ofCase?.group, line].flatMap((cause) => (cause ? `${kind} ${cause}` : []));
}

/** By level, and the accepted ones last. It serves the display only: the gate judges each finding. */
export function groupsOf(findings: readonly FindingWithEvidence[]): readonly Group[] {
  const sorted = findings.toSorted((one, other) => rankOf(one) - rankOf(other));
  const causes = new Map(sorted.map((one) => [one, causesOf(one)]));
  const left = new Set(sorted);
  const groups: Group[] = [];
  for (const first of left) {
    const members = new Set([first]);
    for (const member of members) {
      left.delete(member);
      for (const other of left)
        if (causes.get(other)!.some((cause) => causes.get(member)!.includes(cause))) members.add(other);
    }
    groups.push([first, ...sorted.filter((one) => one !== first && members.has(one))]);
  }
  return groups;
}

/**
 * The failing members of a group that its first finding does not tell: each has another title, line or advice, and may need a change of
 * its own. Members that read the same are one group.
 */
export function furtherBugsIn([first, ...others]: Group, failsFrom?: Level): readonly Group[] {
  const wordsOf = ({ title, cure, places: [place] }: FindingWithEvidence): string =>
    JSON.stringify([title, cure, place?.file, place?.line]);
  const further = others.filter((one) => failsRun(one, failsFrom) && wordsOf(one) !== wordsOf(first));
  return [...groupBy(further, wordsOf).values()];
}

/** Written operations count as endpoints. A finding with neither gives its experiments. */
export function endpointsOfGroup(group: Group): readonly string[] {
  const names = group.flatMap(({ occurrences, experiments }) => {
    const ofCases = occurrences.flatMap(({ check }) => findingsOf(check));
    const sent = ofCases.flatMap(({ endpoints = [] }) => endpoints);
    const damaged = ofCases.flatMap(({ damage = [] }) => damage.flatMap(({ endpoint }) => endpoint ?? []));
    return [sent, damaged].find(({ length }) => length > 0) ?? experiments;
  });
  return [...new Set(names)];
}
