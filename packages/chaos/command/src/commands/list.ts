import type { Experiment } from '@qflow/chaos-core';
import type { Io } from '../io.ts';

/** Every experiment with its question. */
export function list(experiments: readonly Pick<Experiment, 'name' | 'question'>[], io: Io): void {
  const width = Math.max(...experiments.map(({ name }) => name.length));
  for (const { name, question } of experiments) io.out(`${name.padEnd(width)}  ${question}\n`);
}
