import type { Workload } from '@qflow/core';
import { drawProgram, programLog } from './draw-program.ts';

const LAUNCHES = 0.4;
/** One register has room for the marks of so many. */
const MOST = 100;

const read = { f: 'read', key: programLog, value: null };

/**
 * Flows that the seed draws, each another one. `launch` creates the `Program` that is its value, starts it, and gives it the event
 * that it awaits. The other operations `read` the marks that all have left.
 */
export const programs: Pick<Workload, 'begin' | 'finalReads'> = {
  begin(random) {
    let launched = 0;
    return (sequence) => {
      if (launched === MOST || random.unit() >= LAUNCHES) return read;
      launched += 1;
      const key = `program${sequence}`;
      return { f: 'launch', key, value: drawProgram(key, random) };
    };
  },
  finalReads: () => [read],
};
