import { resolve } from 'node:path';
import { Misuse, namesBehind } from '@qflow/core';
import { sourceOf } from '@qflow/report';
import type { Catalogues } from '../plugins/catalogues.ts';
import { readHistory, runsCompared } from '../results/read.ts';
import type { Io } from '../terminal/io.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { resolveRequest } from './request.ts';

/** The experiments and endpoints of this system that have failed and not passed since, and the seed of the last failure. @throws Misuse */
export async function lastFailed(names: readonly string[], flags: RunFlags, io: Io, catalogues: Catalogues) {
  const refuse = (why: string) => new Misuse('--last-failed', `--last-failed ${why}`);
  const other = (['quick', 'seeds', 'shard', 'try', 'endpoint', 'since'] as const).find(
    (flag) => flags[flag] !== undefined,
  );
  if (other !== undefined) throw refuse(`chooses the experiments itself; leave out --${other}`);
  const request = await resolveRequest(names, flags, io, catalogues);
  const { target, environment, experiments, known, out = 'results' } = request;
  const { source } = sourceOf(request);
  const records = readHistory(resolve(io.workingDirectory, out), runsCompared)
    .runs.map(({ record }) => record)
    .filter((one) => one.target.name === target.name && one.environment === environment.name)
    .filter((one) => (one.source ?? source) === source);
  if (records.length === 0) throw refuse(`finds no run of this system on ${environment.name} in ${out}; run it first`);

  const wanted = (names.length > 0 ? experiments : [...known, ...experiments]).flatMap(({ name }) => namesBehind(name));
  const open = new Map<string, { readonly name: string; readonly endpoint: string; readonly seed: number }>();
  for (const { id, verdict, seed, endpoints } of records.flatMap((record) => record.experiments)) {
    for (const name of namesBehind(id).filter((one) => wanted.includes(one))) {
      for (const [endpoint, outcome] of Object.entries(endpoints ?? { '': verdict })) {
        if (outcome === 'pass' || outcome === 'fail') open.delete(`${name} ${endpoint}`);
        if (outcome === 'fail') open.set(`${name} ${endpoint}`, { name, endpoint, seed });
      }
    }
  }
  const failures = [...open.values()];
  if (failures.length === 0) return null;
  // In a pattern, `*` would also match longer paths. A masked token, `***`, has to match any text.
  const patterns = failures.flatMap(({ endpoint }) => endpoint.replace(/(?<!\*)\*(?!\*)/g, '{id}') || []);
  return {
    names: [...new Set(failures.map(({ name }) => name))],
    seed: flags.seed ?? `${failures.at(-1)!.seed}`,
    ...(patterns.length > 0 && { endpoint: patterns }),
  };
}
