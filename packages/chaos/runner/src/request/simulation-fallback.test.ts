import { expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import { resolveRequest } from './request.ts';
import { simulationFallbackOf } from './simulation-fallback.ts';

test.for<[string, RunFlags, string | undefined]>([
  ['Qflow falls back to simulation', { quick: true }, 'simulation'],
  ['an environment that the user has named stands', { quick: true, env: 'processes' }, undefined],
  ['a system of others cannot be simulated', { target: 'etcd' }, undefined],
])('%s', async ([, flags, expected]) => {
  const request = await resolveRequest([], flags, { environment: {}, workingDirectory: '.' }, catalogues());

  expect(simulationFallbackOf(request)?.name).toBe(expected);
});
