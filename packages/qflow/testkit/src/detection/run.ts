import type { HistoryEvent } from '@qflow/checkers';
import {
  type ChaosTestConfig,
  ChaosTestSuite,
  type Environment,
  type Experiment,
  type ExperimentPlace,
  type ExperimentResult,
  memoryPlace,
  type RunPlace,
  settingsSchema,
  type Target,
} from '@qflow/core';

export interface DetectionRun {
  readonly experiment: Experiment;
  readonly environment: Environment;
  readonly target: Target;
  readonly seed: number;
  /** Other than those that nobody changed. */
  readonly settings?: Partial<ChaosTestConfig>;
  /** Ends it as soon as a check has failed for good. */
  readonly endsOnFailure?: boolean;
  /** Cuts it short. */
  readonly signal?: AbortSignal;
  /** For the data and logs of nodes that are processes. */
  readonly directory?: string;
  /** Hears each event of the history. */
  readonly historyEvent?: (event: HistoryEvent) => void;
}

/** Runs one experiment as the command does. */
export async function runOnce({ experiment, directory, historyEvent, settings = {}, ...run }: DetectionRun): Promise<{
  readonly result: ExperimentResult;
  /** Names of the events by which the report says that the system helped itself. */
  readonly mechanisms: readonly string[];
}> {
  const suite = new ChaosTestSuite({
    ...run,
    catalogue: [experiment],
    names: [],
    settings: settingsSchema.parse(settings),
    runId: `detection-${process.pid}-${run.seed}`,
    version: 'test',
    place: placeIn({
      ...(directory === undefined ? {} : { directory }),
      ...(historyEvent === undefined ? {} : { historyEvent }),
    }),
    reporters: [],
  });
  const results = await suite.run();
  const { nodeFailure, networkPartition, resourceExhaustion, distributedSystem, byzantineNode } = results;
  const categories = [nodeFailure, networkPartition, resourceExhaustion, distributedSystem, byzantineNode];
  const [result] = categories.flatMap(({ details }) => details);
  if (result === undefined) {
    throw new Error(`${experiment.name} gave no result`);
  }
  const mechanisms = categories.flatMap(({ resilientBehaviors }) =>
    resilientBehaviors.flatMap(({ mechanism }) => mechanism ?? []),
  );
  return { result, mechanisms };
}

function placeIn(own: Partial<ExperimentPlace>): RunPlace {
  const place = memoryPlace();
  return { ...place, open: async (experiment) => ({ ...(await place.open(experiment)), ...own }) };
}
