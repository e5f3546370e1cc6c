import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Figure } from '../figure.ts';
import { command } from '../repeated-runs.ts';
import { usualWorld } from './world.ts';

const forS = 60;

/** What `seeds.json` says of a search. */
interface Searched {
  readonly runs: number;
  readonly virtualMs: number;
  readonly verdicts: Readonly<Record<string, number>>;
}

/** Worlds an hour that `explore` tries on one core, from a cold start. */
export async function exploreRates(): Promise<Figure[]> {
  const own = [usualWorld.name, '--target', join(import.meta.dirname, 'world.js')];
  return [
    { ...(await rateOf('scenarios of 10 s and 200 operations', own)), reach: { bound: 3_000, side: 'at least' } },
    await rateOf('swarm tests', ['distributed/everything']),
  ];
}

async function rateOf(what: string, chosen: readonly string[]): Promise<Figure> {
  const directory = await mkdtemp(join(tmpdir(), 'qflow-explore-'));
  try {
    const flags = ['--for', `${forS}s`, '--seed', '1', '--jobs', '1', '--no-shrink', '--out', directory];
    // V8 compiles and collects on threads of its own, which would take a second core.
    const onOneCore = ['--cpu-list', '0', process.execPath, command, 'explore', ...chosen, ...flags];
    const startMs = performance.now();
    await once(spawn('taskset', onOneCore, { stdio: 'ignore' }), 'exit');
    const tookMs = performance.now() - startMs;
    const { runs, virtualMs, verdicts }: Searched = JSON.parse(await readFile(join(directory, 'seeds.json'), 'utf8'));
    if (verdicts.pass !== runs) throw new Error(`not all ${what} passed: ${JSON.stringify(verdicts)}`);
    return {
      what: `${what}, on one core`,
      measured: (runs * 3_600_000) / tookMs,
      unit: 'an hour',
      samples: runs,
      note: `${(virtualMs / runs / 1_000).toFixed(1)} virtual seconds each`,
    };
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
