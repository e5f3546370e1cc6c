import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  ChaosTestSuite,
  type Environment,
  type Experiment,
  type ExperimentResult,
  memoryPlace,
  type RunPlace,
  settingsSchema,
} from '@qflow/core';
import { namespaces, openUndoJournal, processes } from '@qflow/environments';
import type { OwnSystem } from '../system/own-system.ts';
import { whyMissing } from '../system/program.ts';

/** What came of one experiment with a system on this machine. Nothing of it stays. */
export async function verdictOf(
  { target, metrics = [] }: OwnSystem,
  experiment: Experiment,
  where: 'processes' | 'namespaces' = 'processes',
): Promise<ExperimentResult> {
  const directory = mkdtempSync(join(tmpdir(), 'own-system-'));
  const journal = await openUndoJournal(join(directory, 'undo.jsonl'));
  const place: RunPlace = {
    ...memoryPlace(),
    open: async () => ({
      directory: join(directory, 'run'),
      journal,
      historyLine: () => undefined,
      close: async () => ({}),
    }),
  };
  const make = { processes, namespaces }[where];
  const suite = new ChaosTestSuite({
    catalogue: [experiment],
    names: [],
    environment: make({ state: join(directory, 'state') }),
    target,
    metrics,
    settings: settingsSchema.parse({}),
    seed: 1,
    runId: 'test',
    version: '0',
    place,
    reporters: [],
  });
  const results = await suite.run();
  await journal.close();
  rmSync(directory, { recursive: true, force: true });
  return [results.nodeFailure, results.networkPartition, results.distributedSystem].flatMap(
    ({ details }) => details,
  )[0]!;
}

/** Why a system cannot be tested here, for the name of a skipped test; null when it can. */
export async function whyNotHere({ program, target }: OwnSystem, environment?: Environment): Promise<string | null> {
  return (program === undefined ? null : whyMissing(program)) ?? (await environment?.unfit(target)) ?? null;
}
