import { categoriesOf } from '../result/categories-of.ts';
import type { ChaosTestResults, ExperimentResult } from '../result/result.ts';
import type { SafetyRules } from '../safety/rules.ts';
import { type FinishedExperiment, totalsOf, verdictsOf } from './assemble.ts';
import { withAcceptedFindings } from './verdict/accepted.ts';
import { exitCodeOf } from './verdict/exit-code.ts';
import { type Samples, unharmed } from './verdict/experiment-outcome.ts';
import { failurePointsOf } from './verdict/failure-points.ts';

/** The raw figures of an experiment, which a summary pools and a result does not hold. */
export interface RawFigures {
  readonly id: string;
  readonly executionMs: number;
  readonly samples: Samples;
}

interface Part {
  readonly result: ChaosTestResults;
  readonly figures: readonly RawFigures[];
}

interface WholeRun {
  readonly runId: string;
  readonly strict: boolean;
  /** Beside the entries that the parts ran with. */
  readonly accept?: SafetyRules['accept'];
  readonly baseline?: SafetyRules['baseline'];
  /** In their order. One that no part holds is inconclusive, for `reason`. */
  readonly experiments: readonly Pick<
    ExperimentResult,
    'id' | 'question' | 'expectation' | 'clusterSize' | 'reason' | 'replay' | 'rerun'
  >[];
}

/** One result from those of one or more parts of a run. The parts ran side by side, so the longest gives the duration. */
export function mergeResults(
  parts: readonly Part[],
  { runId, strict, experiments, ...rules }: WholeRun,
): ChaosTestResults {
  const first = parts[0]!.result;
  const runs = parts.map(({ result }) => result.run);
  const startedAt = runs.map((run) => run.startedAt).sort()[0]!;
  const categories = parts.flatMap(({ result }) => categoriesOf(result));

  const finished = experiments.map((planned): FinishedExperiment => {
    const { id, replay, rerun } = planned;
    const absent = unharmed({ ...planned, seed: first.run.seed, verdict: 'inconclusive' }, first.run.settings as never);
    const stored = categories.flatMap(({ details }) => details).find((detail) => detail.id === id);
    const found = stored && withAcceptedFindings(stored, rules);
    const raw = parts.flatMap(({ figures }) => figures).find((figures) => figures.id === id);
    const isOwn = ({ experiment }: { readonly experiment: string }) => experiment === id;
    return {
      suite: id.split('/')[0]!,
      result: found ?? { ...absent.detail, startedAt, artefacts: {}, replay, ...(rerun && { rerun }) },
      executionMs: raw?.executionMs ?? 0,
      outcome: {
        detail: found ?? absent.detail,
        samples: raw?.samples ?? absent.samples,
        resilientBehaviors: categories.flatMap(({ resilientBehaviors }) => resilientBehaviors.filter(isOwn)),
        failurePoints:
          found === stored
            ? categories.flatMap(({ failurePoints }) => failurePoints.filter(isOwn))
            : failurePointsOf(found!),
        host: null,
      },
    };
  });

  const { host } = runs.reduce((worst, run) => (run.host.starvedMs > worst.host.starvedMs ? run : worst));
  return {
    ...first,
    run: {
      ...first.run,
      id: runId,
      host,
      startedAt,
      durationMs: Math.max(...runs.map((run) => run.durationMs)),
      ...(runs.some(({ isHalted }) => isHalted) && { isHalted: true }),
    },
    ...totalsOf(finished, first.summary.metrics),
    exitCode: exitCodeOf({
      verdicts: verdictsOf(finished),
      hasResidue: finished.some(({ result }) => result.residue.length > 0),
      strict,
    }),
  };
}
