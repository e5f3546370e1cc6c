import {
  type FindingWithEvidence,
  failsRun,
  findingsOf,
  groupBy,
  type Level,
  levels,
  type TriedFix,
} from '@qflow/core';

/** The findings of one cause. The first is shown for all. */
export type Group = readonly [FindingWithEvidence, ...FindingWithEvidence[]];

const STATUSES = ['new', 'warning', 'accepted'];

const rankOf = ({ status, level }: FindingWithEvidence): number =>
  (Number(status === 'accepted') * levels.length + levels.indexOf(level)) * STATUSES.length + STATUSES.indexOf(status);

/** A fix without lines tells no cause, since two endpoints may get the same words. */
const changesOf = ({ changes }: TriedFix): string | undefined =>
  changes.every(({ kind, line }) => line !== undefined || kind === 'unique-index')
    ? JSON.stringify(changes)
    : undefined;

/** Two findings have one cause if they share any of these. */
function causesOf({ occurrences, status, level, check, fix, places: [place] }: FindingWithEvidence): readonly string[] {
  const [ofCase] = findingsOf(occurrences[0].check);
  const line = level !== 'note' && place?.line !== undefined && `${check} ${place.file}:${place.line}`;
  const kind = level === 'note' || status === 'accepted' ? `${level} ${status}` : '';
  return [ofCase?.group, line, fix && changesOf(fix)].flatMap((cause) => (cause ? `${kind} ${cause}` : []));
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
 * its own. Members that read the same are one group, and so are those on which one fix has worked.
 */
export function furtherBugsIn([first, ...others]: Group, failsFrom?: Level): readonly Group[] {
  const wordsOf = ({ title, cure, fix, places: [place] }: FindingWithEvidence): string =>
    (fix && changesOf(fix)) ?? JSON.stringify([title, cure, place?.file, place?.line]);
  const further = others.filter((one) => failsRun(one, failsFrom) && wordsOf(one) !== wordsOf(first));
  return [...groupBy(further, wordsOf).values()];
}

/** The findings that one change of the code removes: those of a group with one tried fix, or else with one line and one advice. */
export function bugsOf(findings: readonly FindingWithEvidence[]): readonly Group[] {
  const changeOf = ({ id, cure, fix, places: [place] }: FindingWithEvidence): string =>
    (fix && changesOf(fix)) ?? (place?.line === undefined ? id : JSON.stringify([cure, place.file, place.line]));
  return groupsOf(findings).flatMap((group) => [...groupBy(group, changeOf).values()]);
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
