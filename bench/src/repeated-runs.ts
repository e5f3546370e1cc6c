import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ChaosTestResults, type ExperimentResult, resultSchema } from '@qflow/core';

export const command = join(import.meta.dirname, '../../packages/chaos/command/dist/main.js');

export interface RepeatedRuns {
  /** For people. */
  readonly what: string;
  /** Of `qflow-chaos run`. */
  readonly chosen: readonly string[];
  readonly runs: number;
  /** Processes beside that never rest. */
  readonly busy: number;
  readonly firstSeed: number;
}

/** Runs the same experiments again and again, each time with another seed; what did not pass is told on standard error. */
export async function repeatedRuns({
  what,
  chosen,
  runs,
  busy,
  firstSeed,
}: RepeatedRuns): Promise<ExperimentResult[][]> {
  const beside = Array.from({ length: busy }, () => spawn(process.execPath, ['-e', 'for (;;) {}']));
  const results: ExperimentResult[][] = [];
  try {
    for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
      const { nodeFailure, networkPartition, resourceExhaustion, distributedSystem, byzantineNode } = await runOf(
        chosen,
        seed,
      );
      const details = [nodeFailure, networkPartition, resourceExhaustion, distributedSystem, byzantineNode].flatMap(
        (category) => category.details,
      );
      for (const { id, verdict, reason } of details) {
        if (verdict !== 'pass') console.error(`${what}, seed ${seed}: ${verdict} ${id}: ${reason}`);
      }
      results.push(details);
    }
  } finally {
    await Promise.all(beside.map(end));
  }
  return results;
}

async function runOf(chosen: readonly string[], seed: number): Promise<ChaosTestResults> {
  const directory = await mkdtemp(join(tmpdir(), 'qflow-runs-'));
  try {
    const run = spawn(process.execPath, [command, 'run', ...chosen, '--seed', `${seed}`, '--out', directory], {
      stdio: 'ignore',
    });
    await once(run, 'exit');
    return resultSchema.parse(JSON.parse(await readFile(join(directory, 'result.json'), 'utf8')));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function end(child: ChildProcess): Promise<void> {
  const ended = once(child, 'exit');
  child.kill('SIGKILL');
  await ended;
}
