import { counted, type ExperimentResult, type StarvedAttempt } from '@qflow/core';

type Conditions = Pick<StarvedAttempt, 'environment' | 'ratePerSecond'>;

const isSimulated = ({ environment }: Conditions): boolean => environment === 'simulation';

export const conditionsText = (conditions: Conditions): string =>
  isSimulated(conditions) ? 'in simulation' : `at ${conditions.ratePerSecond} requests a second`;

/** Whether a simulated attempt gave the verdict, in a run that is otherwise real. */
export const endedInSimulation = ({ attempts = [] }: ExperimentResult): boolean => attempts.some(isSimulated);

/** Such a pass shows nothing about real processes. A failure in simulation is a bug all the same. */
export const isSimulatedPass = (detail: ExperimentResult): boolean =>
  detail.verdict === 'pass' && endedInSimulation(detail);

/** Adds the attempt that gave the verdict, as in `attempt 3, in simulation: 7 checks, 1 fault`. */
export function withAttempt({ attempts }: ExperimentResult, text: string): string {
  return attempts === undefined ? text : `attempt ${attempts.length}, ${conditionsText(attempts.at(-1)!)}: ${text}`;
}

/** A line for each attempt of an experiment that was repeated on a starved host. */
export const attemptLines = ({ attempts = [] }: ExperimentResult): readonly string[] =>
  attempts.map((attempt, place) => {
    const outcome = place + 1 < attempts.length ? `${attempt.verdict}: ${attempt.reason}` : attempt.verdict;
    const remark = isSimulated(attempt) ? ' (its times are virtual, so it has no metrics)' : '';
    return `attempt ${place + 1}, ${conditionsText(attempt)}: ${outcome}${remark}`;
  });

/** `1 result at a lower rate`, `2 results from simulation`; nothing for none. */
export function repeatCounts(details: readonly ExperimentResult[]): readonly string[] {
  const repeated = details.filter(({ attempts }) => attempts !== undefined);
  const simulated = repeated.filter(endedInSimulation).length;
  const counts = { 'at a lower rate': repeated.length - simulated, 'from simulation': simulated };
  return Object.entries(counts).flatMap(([how, count]) => (count === 0 ? [] : `${counted(count, 'result')} ${how}`));
}
