import type { Catalogues } from '@qflow/runner';
import { oneRun, type RunOrder, type RunReport } from '@qflow/runner';

/** Where simulated runs take place. */
export interface Runs {
  /** How many take place at the same time; further ones wait for their turn. */
  readonly width: number;
  /** Never rejects for what a run does, only for an order that cannot be had. @throws Misuse */
  run(order: RunOrder): Promise<RunReport>;
  /** Ends all that is under way. */
  close(): Promise<void>;
}

/** In this thread, one after the other. */
export function runsInPlace(catalogues: Catalogues): Runs {
  const ended = new AbortController();
  let turn: Promise<unknown> = Promise.resolve();
  return {
    width: 1,
    run(order) {
      const report = turn.then(() => oneRun(order, catalogues, ended.signal));
      turn = report.catch(() => undefined);
      return report;
    },
    async close() {
      ended.abort();
      await turn;
    },
  };
}
