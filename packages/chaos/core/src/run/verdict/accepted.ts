import type { Gated } from '../../baseline/matching.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import { findingsOf } from '../../result/case.ts';
import { byCause, idOfCause, joined } from '../../result/causes.ts';
import type { EndpointResult } from '../../result/endpoint.ts';
import { isInScope } from '../../result/experiment-id.ts';
import { KnownTraffic } from '../../result/known-traffic.ts';
import type { CheckResult, ExperimentResult } from '../../result/result.ts';
import type { SafetyRules } from '../../safety/rules.ts';
import { type Decision, decide, type Entry } from './gate.ts';

type Rules = Pick<SafetyRules, 'accept' | 'baseline'>;

/** `isLowered`: the finding only warns, whatever its check does. */
type Decided<Check> = Decision & { readonly cause: Check; readonly isLowered?: boolean };

/** The failures that the user accepts in one experiment. */
export interface Accepted {
  decide(finding: Gated): Decision;
  hasWholeCheck(name: string): boolean;
  /** Takes the accepted causes out of the checks, and those that only warn. */
  split<Check extends CheckResult>(
    checks: readonly Check[],
  ): {
    readonly others: Check[];
    readonly lowered: Check[];
    readonly accepted: (Check & Pick<Entry, 'why' | 'finding'>)[];
  };
}

export function acceptedIn(
  given: {
    readonly experiment: Pick<Experiment, 'name'> & {
      readonly cases?: { readonly isPartial?: boolean | undefined } | undefined;
    };
    readonly rules: Rules;
  },
  endpoints: readonly EndpointResult[] = [],
): Accepted {
  const { experiment, rules } = given;
  const entries = (rules.accept ?? []).filter(
    (entry) => entry.in === undefined || isInScope(experiment.name, entry.in),
  );
  const names = endpoints.flatMap(({ name, requests }) => (requests > 0 ? name : []));
  const isPartial = experiment.cases?.isPartial === true;
  const traffic = rules.baseline && new KnownTraffic(rules.baseline, names, isPartial);

  function decided<Check extends CheckResult>(cause: Check): Decided<Check> {
    if (cause.verdict !== 'fail') return { cause };
    const [ofCase] = findingsOf(cause);
    const { entry, ...notes } = decide({ ...ofCase, id: idOfCause(experiment.name, cause) }, entries, traffic);
    const { whyNew, ...found } = ofCase ?? {};
    const evidence = cause.evidence.map((line: unknown) =>
      line === ofCase && traffic ? { ...found, ...notes } : line,
    );
    const isLowered = entry === undefined && (notes.excuse !== undefined || ofCase?.onlyWarns === true);
    return { ...notes, ...(entry && { entry }), isLowered, cause: { ...cause, evidence } };
  }

  return {
    decide: (finding) => decide(finding, entries, traffic),
    hasWholeCheck: (name) => entries.some(({ check, finding }) => check === name && finding === undefined),
    split(checks) {
      const all = checks.map((check) => byCause(check).map(decided));
      const where = (fits: (one: Decided<unknown>) => unknown) =>
        all.flatMap((own) => joined(own.filter(fits).map(({ cause }) => cause)));
      return {
        others: where(({ entry, isLowered }) => !entry && !isLowered),
        lowered: where(({ isLowered }) => isLowered),
        accepted: all
          .flat()
          .flatMap(({ cause, entry }) =>
            entry === undefined
              ? []
              : [{ ...cause, why: entry.why, ...(entry.finding !== undefined && { finding: entry.finding }) }],
          ),
      };
    },
  };
}

/** A finished experiment under further entries. */
export function withAcceptedFindings(detail: ExperimentResult, rules: Rules): ExperimentResult {
  if (rules.accept === undefined && rules.baseline === undefined) return detail;
  const { split } = acceptedIn({ experiment: { name: detail.id, cases: detail }, rules }, detail.endpoints);
  const { warnings: given = [], accepted: earlier = [], withoutFindings, ...rest } = detail;
  const [ofChecks, ofWarnings] = [split(detail.checks), split(given)];
  const warnings = [...ofChecks.lowered, ...ofWarnings.lowered, ...ofWarnings.others];
  const accepted = [...earlier, ...ofChecks.accepted, ...ofWarnings.accepted];
  const failed = ofChecks.others.find(({ verdict }) => verdict === 'fail');
  const hasChanged = ofChecks.accepted.length + ofChecks.lowered.length > 0;
  return {
    ...rest,
    ...(withoutFindings && (failed === undefined ? withoutFindings : { withoutFindings })),
    ...(failed && hasChanged && { reason: `${failed.name}: ${failed.reason}` }),
    checks: ofChecks.others,
    ...(warnings.length > 0 && { warnings }),
    ...(accepted.length > 0 && { accepted }),
  };
}
