import type { Experiment } from '../../experiment/experiment.ts';
import { byCause, idOfCause, joined } from '../../result/causes.ts';
import { WHOLE_TRAFFIC } from '../../result/endpoint.ts';
import { isInScope } from '../../result/experiment-id.ts';
import { checkOfFinding } from '../../result/finding.ts';
import type { CheckResult, ExperimentResult } from '../../result/result.ts';
import { EVERY_CHECK, type SafetyRules } from '../../safety/rules.ts';

type Entry = NonNullable<SafetyRules['accept']>[number];

/** The failures that the user accepts in one experiment. */
export interface Accepted {
  entryFor(finding: string): Entry | undefined;
  hasWholeCheck(name: string): boolean;
  /** Takes the accepted causes out of the checks. */
  split<Check extends CheckResult>(
    checks: readonly Check[],
  ): { readonly others: Check[]; readonly accepted: (Check & Pick<Entry, 'why' | 'finding'>)[] };
}

export function acceptedIn(given: {
  readonly experiment: Pick<Experiment, 'name'>;
  readonly rules: Pick<SafetyRules, 'accept'>;
}): Accepted {
  const { experiment, rules } = given;
  const entries = (rules.accept ?? []).filter(
    (entry) => entry.in === undefined || isInScope(experiment.name, entry.in),
  );
  const wide = (name?: string) => entries.findLast(({ check, finding }) => check === name && finding === undefined);
  const entryFor = (id: string) =>
    entries.find(({ finding }) => finding === id) ??
    wide(checkOfFinding(id)) ??
    (checkOfFinding(id) === WHOLE_TRAFFIC ? undefined : wide(EVERY_CHECK));
  const entryOf = (cause: CheckResult) =>
    cause.verdict === 'fail' ? entryFor(idOfCause(experiment.name, cause)) : undefined;
  return {
    entryFor,
    hasWholeCheck: (name) => wide(name) !== undefined,
    split: (checks) => ({
      others: checks.flatMap((check) => joined(byCause(check).filter((cause) => entryOf(cause) === undefined))),
      accepted: checks.flatMap(byCause).flatMap((cause) => {
        const { why, finding } = entryOf(cause) ?? {};
        return why === undefined ? [] : [{ ...cause, why, ...(finding !== undefined && { finding }) }];
      }),
    }),
  };
}

/** A finished experiment under further entries. */
export function withAcceptedFindings(detail: ExperimentResult, accept: SafetyRules['accept']): ExperimentResult {
  const { split } = acceptedIn({ experiment: { name: detail.id }, rules: { accept } });
  const { warnings = [], accepted = [], withoutFindings, ...rest } = detail;
  const [ofChecks, ofWarnings] = [split(detail.checks), split(warnings)];
  if (ofChecks.accepted.length + ofWarnings.accepted.length === 0) return detail;
  const failed = ofChecks.others.find(({ verdict }) => verdict === 'fail');
  return {
    ...rest,
    ...(failed === undefined ? withoutFindings : { withoutFindings, reason: `${failed.name}: ${failed.reason}` }),
    checks: ofChecks.others,
    ...(ofWarnings.others.length > 0 && { warnings: ofWarnings.others }),
    accepted: [...accepted, ...ofChecks.accepted, ...ofWarnings.accepted],
  };
}
