// Where there is too little processor time, the thread that votes and answers comes first. On Linux alone: elsewhere a
// priority holds for the whole process.
import { opendirSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';

/** Node.js starts these before all others: one that keeps V8's timers, and four that compile and collect garbage. */
const helpersOfV8 = 5;

/** Leaves the calling thread, which runs steps, a ninth of the time that the serving one has. */
export function stepBackForSteps(): void {
  if (process.platform === 'linux') {
    setPriority(Math.min(19, getPriority() + 10));
  }
}

/**
 * Leaves V8's helpers a fifth. They take 400 ms to compile the engine of the first steps, and votes would wait behind them.
 * They stay ahead of steps, because the serving thread may wait for their part of a collection.
 */
export function letHelpersStepBack(): void {
  if (process.platform !== 'linux') return;
  try {
    for (const thread of threadsByAge().slice(1, 1 + helpersOfV8)) {
      setPriority(thread, Math.min(18, getPriority() + 7));
    }
  } catch {
    // Without /proc, or at the lowest priority already: the node serves all the same.
  }
}

/** Linux lists the oldest first. `readdirSync` would sort the numbers, which wrap around. */
function threadsByAge(): number[] {
  const directory = opendirSync('/proc/self/task');
  const threads: number[] = [];
  for (let entry = directory.readSync(); entry !== null; entry = directory.readSync()) {
    threads.push(Number(entry.name));
  }
  directory.closeSync();
  return threads;
}
