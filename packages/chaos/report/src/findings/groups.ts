import { type Finding, type FindingWithEvidence, findingsOf } from '@qflow/core';
import { groupedBy } from '../grouped-by.ts';

/** The findings of one cause. The first is shown for all. */
export type Group = readonly [FindingWithEvidence, ...FindingWithEvidence[]];

/** Keeps the order of the findings. It serves the display only: the gate judges each finding. */
export function groupsOf(findings: readonly FindingWithEvidence[]): readonly Group[] {
  return groupedBy(findings, (one) => {
    const group = findingsOf(one.occurrences[0].check)[0]?.group;
    return group === undefined ? one : `${one.status} ${group}`;
  })
    .flatMap(([, group]) => byLine(group))
    .sort(([one], [other]) => findings.indexOf(one) - findings.indexOf(other));
}

/** Failures on two lines need two fixes. A failure without a line contradicts none. */
function byLine(group: Group): readonly Group[] {
  const lines = new Set(group.flatMap((one) => lineOf(one) ?? []));
  return group[0].status === 'new' && lines.size > 1 ? groupedBy(group, lineOf).map(([, own]) => own) : [group];
}

const lineOf = ({ places: [first] }: Finding): string | undefined =>
  first?.line === undefined ? undefined : `${first.file}:${first.line}`;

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
