import { resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { sourceOf } from '@qflow/report';
import type { Catalogues } from '../plugins/catalogues.ts';
import { readHistory, runsCompared } from '../results/read.ts';
import type { Io } from '../terminal/io.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { resolveRequest } from './request.ts';

/** The experiments of this system that have failed and not passed since, and the seed of the last failure. @throws Misuse */
export async function lastFailed(names: readonly string[], flags: RunFlags, io: Io, catalogues: Catalogues) {
  const refuse = (why: string) => new Misuse('--last-failed', `--last-failed ${why}`);
  const other = (['quick', 'seeds', 'shard', 'try'] as const).find((flag) => flags[flag] !== undefined);
  if (other !== undefined) throw refuse(`chooses the experiments itself; leave out --${other}`);
  const request = await resolveRequest(names, flags, io, catalogues);
  const { target, environment, experiments, known, out = 'results' } = request;
  const { source } = sourceOf(request);
  const records = readHistory(resolve(io.workingDirectory, out), runsCompared)
    .runs.map(({ record }) => record)
    .filter((one) => one.target.name === target.name && one.environment === environment.name)
    .filter((one) => (one.source ?? source) === source);
  if (records.length === 0) throw refuse(`finds no run of this system on ${environment.name} in ${out}; run it first`);

  const wanted = (names.length > 0 ? experiments : [...known, ...experiments]).map(({ name }) => name);
  const seeds = new Map<string, number>();
  for (const { id, verdict, seed } of records.flatMap((record) => record.experiments)) {
    if (verdict === 'pass' || verdict === 'fail') seeds.delete(id);
    if (verdict === 'fail' && wanted.includes(id)) seeds.set(id, seed);
  }
  return seeds.size === 0 ? null : { names: [...seeds.keys()], seed: flags.seed ?? `${[...seeds.values()].at(-1)}` };
}
