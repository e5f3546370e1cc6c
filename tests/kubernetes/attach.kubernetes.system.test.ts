import { expect, test } from 'vitest';
import { deployment, notes } from './manifests.ts';
import { single, testNamespace } from './namespace.ts';

test('crashes and partitions pods with exactly the Role that doctor prints', { timeout: 240_000 }, async () => {
  const { describe, chaos, restrictTo, run, kubectl } = await testNamespace(deployment('web'));
  const timeline = [
    { fault: 'partition', for: '100ms' },
    { at: '1s', fault: 'crash', for: '100ms' },
  ];
  describe(notes, { experiments: [{ ...single('faults', 'crash'), timeline }] });
  await restrictTo((await chaos('doctor --config chaos.json')).out);

  const [result] = await run('one').details();

  expect(result, result?.reason).toMatchObject({
    verdict: 'pass',
    faults: [{ proof: { proved: true } }, { proof: { evidence: { exits: [{ exitCode: 137 }] } } }],
    metrics: { 'kubelet-back-off': { n: 1 }, 'start-to-ready': { n: 1 } },
  });
  expect(await kubectl('get leases --output=name')).toBe('');
});
