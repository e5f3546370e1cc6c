import { test } from 'vitest';
import { deployment, notes } from '../kubernetes/manifests.ts';
import { testNamespace } from '../kubernetes/namespace.ts';
import { expectRampAndStop, guardsFor } from './guards.ts';

test('faults in an attached namespace ramp up, and a breach removes them', { timeout: 300_000 }, async () => {
  const { describe, run, rolledOut } = await testNamespace(deployment('web'));
  await rolledOut();
  const output = (): string => started.said.out + started.said.error;
  describe(
    { ...notes, write: undefined, read: 'GET /notes/1' },
    await guardsFor({ 'qflow-chaos/allowed': 'true' }, output),
  );
  const started = run('');

  expectRampAndStop(await started.details(), output());
});
