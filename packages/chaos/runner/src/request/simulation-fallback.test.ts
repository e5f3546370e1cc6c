import { expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { resolveRequest } from './request.ts';

const requestWith = (flags: RunFlags) =>
  resolveRequest([], flags, { environment: {}, workingDirectory: '.' }, catalogues());

test('a real run falls back to simulation only with the flag', async () => {
  expect(await requestWith({ quick: true })).toMatchObject({ simulationFallback: undefined, warnings: [] });
  expect(await requestWith({ quick: true, simulationFallback: true })).toMatchObject({
    simulationFallback: { name: 'simulation' },
    warnings: [],
  });
});

test.for<[string, RunFlags]>([
  ['an environment is named', { quick: true, env: 'processes' }],
  ['this system cannot be simulated', { target: 'etcd' }],
  ['it is for single runs, and not for --seeds', { seeds: '1..2' }],
])('the flag has no effect and says so, since %s', async ([why, flags]) => {
  expect(await requestWith({ ...flags, simulationFallback: true })).toMatchObject({
    simulationFallback: undefined,
    warnings: [`Warning: --simulation-fallback has no effect, since ${why}`],
  });
});
