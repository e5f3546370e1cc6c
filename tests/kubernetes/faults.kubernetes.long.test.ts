import { expect, test, vi } from 'vitest';
import { budget, deployment, etcd, etcdRequests, notes } from './manifests.ts';
import { listOf, patiently, single, testNamespace } from './namespace.ts';

vi.setConfig({ testTimeout: 900_000 });

const notPassed = (details: readonly { id: string; verdict: string; reason: string }[]) =>
  details.filter(({ verdict }) => verdict !== 'pass').map(({ id, reason }) => `${id}: ${reason}`);

test.each([
  { isGraceful: false, verdict: 'fail' },
  { isGraceful: true, verdict: 'pass' },
])('a rolling restart from manifests, graceful $isGraceful: $verdict', async ({ isGraceful, verdict }) => {
  const { describe, write, run, kubectl } = await testNamespace();
  write('web.json', listOf(deployment('web', { isGraceful })));
  describe(notes, { cluster: { manifests: 'web.json' } });

  const [result] = await run('app/web-rolling-restart').details();

  expect(result, result?.reason).toMatchObject({ verdict, reason: expect.stringContaining('no-dropped-requests') });
  await expect.poll(() => kubectl('get namespaces --selector=qflow-chaos/part --output=name'), patiently).toBe('');
});

test('three etcd members over two kubelets pass', async () => {
  const { describe, run, kubectl, rolledOut } = await testNamespace([...etcd(), budget('store', 2)]);
  describe(etcdRequests);
  await rolledOut();
  expect(new Set((await kubectl('get pods --output=jsonpath={..nodeName}')).split(' ')).size).toBe(2);

  const details = await run(
    'nodes/leader-failure network/acknowledged-writes app/store-rolling-restart app/zone-partition',
  ).details();

  expect(details).toHaveLength(4);
  expect(notPassed(details)).toEqual([]);
});

test('every fault is verified with the printed Role, and pods outside the selection stay untouched', async () => {
  const { describe, run, chaos, restrictTo, kubectl, rolledOut } = await testNamespace([
    ...deployment('web', { store: 'http://api/ready' }),
    ...deployment('api', { replicas: 1 }),
    ...deployment('web-admin', { replicas: 1, partOf: 'office' }),
  ]);
  const experiments = [
    ...['pause', 'crash', 'keep-down', 'delete-pod', 'evict-pod', 'rolling-restart'].map((kind) => single(kind, kind)),
    single('loss', { 'packet-loss': { share: 0.3 } }),
    single('latency', { latency: { delayMs: 100 } }),
  ];
  describe({ ...notes, rate: 5 }, { cluster: { allow: ['keep-down'] }, experiments });
  await rolledOut();
  await restrictTo((await chaos('doctor --config chaos.json')).out);
  const outside = () => kubectl('get pods --selector=app=web-admin --output=json');
  const before = await outside();

  const details = await run('one app/api-partitioned').details();

  expect(details).toHaveLength(9);
  expect(notPassed(details)).toEqual([]);
  // The cut must also stop the traffic that goes through the Service of api.
  expect(details.find(({ id }) => id === 'app/api-partitioned')?.metrics.availability?.value).toBeLessThan(0.8);
  expect(await outside()).toBe(before);
});

test("the kubelet's back-off does not count against the promised recovery", async () => {
  const { describe, run } = await testNamespace(deployment('web', { replicas: 1 }));
  describe(notes);

  const [result] = await run('app/web-killed').details();

  expect(result, result?.reason).toMatchObject({ verdict: 'pass', metrics: { 'kubelet-back-off': { n: 3 } } });
  expect(result?.metrics['kubelet-back-off']?.value).toBeGreaterThan(5_000);
});
