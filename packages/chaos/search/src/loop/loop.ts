import type { Summary } from './summary.ts';

/** Generates the scenarios of a range or a search. */
export interface Source<Scenario, Run> {
  /** Null when no further run is to start. */
  next(): Scenario | null | Promise<Scenario | null>;
  learn(scenario: Scenario, run: Run): void;
}

/** Runs scenarios: side by side in simulation, one at a time elsewhere. */
export interface Executor<Scenario, Run> {
  readonly width: number;
  /** Null for a run that was cut short and shows nothing. Its lane ends. */
  run(scenario: Scenario): Promise<Run | null>;
}

interface Loop<Scenario, Run> {
  readonly source: Source<Scenario, Run>;
  readonly executor: Executor<Scenario, Run>;
  readonly summary: Summary<Run>;
  readonly stopsAtFailure: boolean;
  /** Called once the source and the summary know the run. */
  ended(run: Run): void;
}

/** Takes a scenario only when a lane is free: a long range takes no memory, and a search knows all runs that have ended. */
export async function runAll<Scenario, Run>(loop: Loop<Scenario, Run>): Promise<void> {
  const { source, executor, summary, stopsAtFailure, ended } = loop;
  const lane = async (): Promise<void> => {
    while (!(stopsAtFailure && summary.failures > 0)) {
      const scenario = await source.next();
      const run = scenario === null ? null : await executor.run(scenario);
      if (scenario === null || run === null) return;
      source.learn(scenario, run);
      summary.add(run);
      ended(run);
    }
  };
  await Promise.all(Array.from({ length: executor.width }, lane));
}
