import { type Checker, fail, inconclusive, type NodeEvent, pass } from '@qflow/checkers';
import {
  type CaseFinding,
  type Consequence,
  caseEvents,
  casesIn,
  consequences,
  findingsOf,
  isNonEmpty,
  valuesOfEvents,
} from '@qflow/core';
import { type CheckName, checks } from './check-table.ts';

/** A finding as the history has it. `time` and `until` bound the log lines that belong to it. */
export interface RecordedFinding extends CaseFinding {
  readonly id: string;
  readonly consequence: Consequence;
  readonly check: CheckName;
  readonly time: number;
  readonly until: number;
  readonly exit?: NodeEvent | undefined;
}

/** The main check of an experiment also takes the findings of checks that it lacks, or those would fail no run. */
export function checksOf(names: readonly CheckName[]): readonly Checker[] {
  const main = names.find((name) => name !== 'lives');
  return names.map((name) => checkOf(name, (check) => check === name || (name === main && !names.includes(check))));
}

export const checkOf = (name: CheckName, isOwn = (check: CheckName) => check === name): Checker => ({
  name,
  ...checks[name],
  isFinalOnceFailed: true,
  advice: (evidence) => findingsOf({ evidence })[0]?.cure,
  check(history) {
    const all = valuesOfEvents<RecordedFinding>(history, caseEvents.finding).filter(({ check }) => isOwn(check));
    // Each further case of a cause records its finding anew.
    const findings = [...new Map(all.map((one) => [one.id, one])).values()].sort(
      (one, other) => consequences.indexOf(one.consequence) - consequences.indexOf(other.consequence),
    );
    if (!isNonEmpty(findings)) return pass();
    return fail(
      findings[0].summary,
      findings.flatMap(({ check, exit, ...finding }) => [...(exit ? [{ ...exit }] : []), finding]),
    );
  },
});

export const UNANSWERED_EVENT = 'case-unanswered';

export const callsReached: Checker = {
  name: 'calls-reached',
  meaning: 'Each case has met the call that it aims at.',
  check(history) {
    const [open] = valuesOfEvents<Record<'name' | 'why', string>>(history, UNANSWERED_EVENT);
    if (open !== undefined) return inconclusive(`in "${open.name}", ${open.why}`);
    const cases = casesIn(history);
    const missed = cases.filter(({ outcome }) => outcome === 'not-reached');
    if (!isNonEmpty(missed)) return pass();
    return inconclusive(
      `${missed.length} of ${cases.length} cases did not meet their call, such as "${missed[0].name}"; a cache or an open circuit breaker may hide it`,
    );
  },
};
