import { findingsOf } from './case.ts';
import { namesBehind } from './experiment-id.ts';
import { findingId } from './finding.ts';
import type { CheckResult } from './result.ts';

const isExit = (line: unknown): boolean => Object(line).event === 'process-exited';
const isFinding = (line: unknown): boolean => findingsOf({ evidence: [line] }).length > 0;

/** The seed chooses among the nodes of a service, so their numbers are no part of a cause. */
export const withoutNumber = (node: string): string => node.replace(/-?\d+$/, '');

/** A failed check as one check for each cause. The evidence of a cause is an exit if it has one, its finding, and its log lines. */
export function byCause<Check extends CheckResult>(check: Check): readonly Check[] {
  const { evidence } = check;
  const starts = evidence.flatMap((line, at) => (isFinding(line) ? at - Number(isExit(evidence[at - 1])) : []));
  if (starts.length < 2) return [check];
  return starts.map((start, place) => {
    const own = { ...check, evidence: evidence.slice(start, starts[place + 1]) };
    const { summary, cure } = findingsOf(own)[0]!;
    return place === 0 ? own : { ...own, reason: summary, advice: cure };
  });
}

/** The reverse of `byCause`. */
export const joined = <Check extends CheckResult>(causes: readonly Check[]): Check[] =>
  causes.slice(0, 1).map((first) => ({ ...first, evidence: causes.flatMap(({ evidence }) => evidence) }));

export const idOfExit = (experiment: string, check: string, node: string): string =>
  findingId(check, [experiment, withoutNumber(node)]);

/** Timed faults do not show whether two experiments fail for one cause, so there each experiment has findings of its own. */
export function idOfCause(experiment: string, { name, evidence }: Pick<CheckResult, 'name' | 'evidence'>): string {
  const [ofCase] = findingsOf({ evidence });
  if (ofCase !== undefined) return ofCase.id ?? findingId(name, [ofCase.cause]);
  return isExit(evidence[0])
    ? idOfExit(experiment, name, Object(evidence[0]).node)
    : findingId(name, namesBehind(experiment));
}
