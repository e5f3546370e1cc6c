import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { linearizable } from '@qflow/checkers';
import { at, ChaosTestSuite, experiment, type Fault, register, settingsSchema, type Undo } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { findLeftovers, stateDirectory } from '@qflow/host';
import { qflow } from '@qflow/targets';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runDirectory } from '../results/run-directory.ts';
import { runPlace } from './run-place.ts';

let place: string;
let flag: string;
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), 'command-undo-'));
  flag = join(place, 'flag');
  vi.stubEnv('XDG_STATE_HOME', place);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(place, { recursive: true });
});

const flagFault = (undo: Undo): Fault => ({
  name: 'flag',
  data: { kind: 'flag' },
  needs: [],
  nodes: { role: 'any', count: 1 },
  describe: () => 'set a flag',
  async inject(_cluster, _victims, healing) {
    await healing.register(undo);
    writeFileSync(flag, '');
    return null;
  },
  prove: async () => (existsSync(flag) ? { proved: true, evidence: null } : { proved: false, reason: 'no flag' }),
});

async function simulated(undo: Undo, settings: object = {}) {
  const directory = runDirectory(mkdtempSync(join(place, 'out-')), place);
  directory.create();
  const own = experiment({
    name: 'nodes/flag',
    question: 'Is the flag removed?',
    expectation: 'It is.',
    cluster: { nodes: 4 },
    workload: register({ ratePerSecond: 10 }),
    timeline: [at(0, flagFault(undo))],
    recovery: { withinMs: 10_000 },
    checks: [linearizable()],
  });
  const { exitCode, nodeFailure } = await new ChaosTestSuite({
    ...{ catalogue: [own], names: [], reporters: [], seed: 1, runId: 'r', version: '1' },
    environment: simulation(),
    target: qflow(),
    settings: settingsSchema.parse(settings),
    place: runPlace({ directory, runId: 'r', hasProcesses: false }),
  }).run();
  const { reason, fingerprint } = nodeFailure.details[0]!;
  return {
    exitCode,
    reason,
    fingerprint,
    hasFlag: existsSync(flag),
    records: findLeftovers(stateDirectory()).live.length,
  };
}

const undoBy = (executable: string): Undo => ({ undo: 'command', run: { executable, arguments: [flag] } });

test('an undo by command takes no virtual time, so a simulated run repeats exactly', async () => {
  const first = await simulated(undoBy('rm'));

  expect(first).toMatchObject({ exitCode: 0, hasFlag: false, records: 0 });
  expect(await simulated(undoBy('rm'))).toEqual(first);
});

test('it runs without autoRecovery too, since the end of the cluster does not remove its fault', async () => {
  expect(await simulated(undoBy('rm'), { autoRecovery: false })).toMatchObject({ hasFlag: false, records: 0 });
});

test.for([true, false])('its failure gives exit code 5 and stays recorded (autoRecovery %s)', async (autoRecovery) => {
  expect(await simulated(undoBy('false'), { autoRecovery })).toMatchObject({ exitCode: 5, hasFlag: true, records: 1 });
});

test('a fault with an undo of an unknown kind is not injected, and is told the remedy', async () => {
  expect(await simulated({ undo: 'acme.reopen' } as never)).toMatchObject({
    hasFlag: false,
    reason: expect.stringContaining("use { undo: 'command'"),
  });
});
