import type { Experiment } from '@qflow/core';
import type { Io, RunFlags } from '@qflow/runner/terminal';

export type ListFlags = Pick<RunFlags, 'config' | 'target'>;
export type Listed = Pick<Experiment, 'name' | 'question'>;

/** Every experiment with its question. */
export function list(experiments: readonly Listed[], io: Io): void {
  const width = Math.max(...experiments.map(({ name }) => name.length));
  for (const { name, question } of experiments) io.out(`${name.padEnd(width)}  ${question}\n`);
}
