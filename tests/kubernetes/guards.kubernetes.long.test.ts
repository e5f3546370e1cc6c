import { readdirSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { budget, deployment, notes } from './manifests.ts';
import { listOf, patiently, single, testNamespace } from './namespace.ts';

vi.setConfig({ testTimeout: 600_000 });

const lasting = (fault: string) => ({ experiments: [single('lasting', fault, { for: '5m' })] });

const childrenOf = (pid: number): readonly number[] =>
  readdirSync(`/proc/${pid}/task`).flatMap((task) =>
    readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
  );

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // A short call of kubectl has ended meanwhile.
  }
}

/** Kills the tool and its watchdog. Its kubectl processes freeze, because a lost laptop closes no connection. */
function loseMachine(pid: number): void {
  signal(pid, 'SIGSTOP');
  for (const child of childrenOf(pid)) {
    const isKubectl = readFileSync(`/proc/${child}/comm`, 'utf8').startsWith('kubectl');
    signal(child, isKubectl ? 'SIGSTOP' : 'SIGKILL');
    if (isKubectl) onTestFinished(() => signal(child, 'SIGKILL'));
  }
  signal(pid, 'SIGKILL');
}

test.each([
  ['partition', 'partition'],
  ['pause', 'pause'],
  ['latency', { latency: { delayMs: 800 } }],
])('a %s ends within 30 s of the loss of tool and watchdog', async (name, fault) => {
  const { describe, run, kubectl } = await testNamespace(deployment('web'));
  describe(notes, { experiments: [single(name, fault, { for: '5m' })] });
  const running = run('one');
  await running.hasInjected();
  const { items } = JSON.parse(await kubectl('get pods --selector=app=web --output=json'));
  const call = (from: number) =>
    kubectl(
      `exec ${items[from].metadata.name} -c web -- timeout 2 wget -qO- ${items[1 - from].status.podIP}:3000/ready`,
    );
  const areConnected = async () =>
    (await Promise.allSettled([call(0), call(1)])).every(({ status }) => status === 'fulfilled');
  expect(await areConnected()).toBe(false);

  loseMachine(running.child.pid!);

  await expect.poll(areConnected, { timeout: 30_000 }).toBe(true);
});

test('keep-down is opt-in, and recover undoes it from another machine', async () => {
  const { describe, run, chaos, kubectl, rolledOut, name, context } = await testNamespace(deployment('web'));
  describe(notes, lasting('keep-down'));
  expect((await run('one --dry-run').ended).out).toContain('allow: [keep-down]');
  describe(notes, { ...lasting('keep-down'), cluster: { allow: ['keep-down'] } });
  const running = run('one');
  await running.hasInjected();
  loseMachine(running.child.pid!);

  const recovered = await chaos(`recover --context ${context} --namespace ${name}`);

  expect(recovered).toMatchObject({ code: 0, out: expect.stringContaining('Removed: keep-down of pod') });
  await rolledOut();
  expect(await kubectl('get pods --selector=qflow-chaos/kept-down --output=name')).toBe('');
  expect((await chaos('recover --check --config chaos.json')).code).toBe(0);
});

test.each(['watchdog', 'recover'])('%s removes the namespace of a killed run', async (remover) => {
  const { describe, write, run, chaos, kubectl } = await testNamespace();
  write('web.json', listOf(deployment('web')));
  describe(notes, { ...lasting('pause'), cluster: { manifests: 'web.json' } });
  const running = run('one');
  await running.hasInjected();

  if (remover === 'watchdog') running.child.kill('SIGKILL');
  else {
    loseMachine(running.child.pid!);
    expect((await chaos('recover --config chaos.json')).out).toContain('Removed: namespace');
  }

  await expect.poll(() => kubectl('get namespaces --selector=qflow-chaos/part --output=name'), patiently).toBe('');
});

test('the Lease keeps a second run out, and a halt from another machine ends the first', async () => {
  const { describe, run, chaos, kubectl, restrictTo, rolledOut } = await testNamespace(deployment('web'));
  describe(notes, lasting('pause'));
  await restrictTo((await chaos('doctor --config chaos.json')).out);
  const first = run('one');
  await first.hasInjected();

  expect(await run('one').ended).toMatchObject({ code: 2, error: expect.stringContaining('holds the Lease') });
  expect((await chaos('recover --config chaos.json')).out).toContain('is alive');
  await chaos('halt incident --config chaos.json');

  expect(await first.details()).toMatchObject([{ verdict: 'aborted', residue: [] }]);
  await rolledOut();
  expect(await run('one').ended).toMatchObject({ code: 4, error: expect.stringContaining('incident') });
  await chaos('resume --config chaos.json');
  expect(await kubectl('get leases --output=name')).toBe('');
});

test.each([
  ['the relay', 'qflow-chaos/part=relay', 'no outage of the system'],
  ['the workload', 'app=web', 'not by this run'],
])('a deletion of %s by somebody else is inconclusive', async (_, selector, reason) => {
  const { describe, run, kubectl } = await testNamespace(deployment('web'));
  describe(notes, lasting('partition'));
  const running = run('one');
  await running.hasInjected();

  await kubectl(`delete pods --selector=${selector} --wait=false`);

  const [result] = await running.details();
  expect(result).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining(reason) });
  expect(result?.metrics).toEqual({});
});

test('the opt-in, Pod Security, budgets, the blast radius and rights each refuse with their reason', async () => {
  const { describe, run, chaos, kubectl, rolledOut, restrictTo, name } = await testNamespace(deployment('web'), {
    'pod-security.kubernetes.io/enforce': 'baseline',
  });
  const planOf = async (names: string) => Object.values(await run(`${names} --dry-run`).ended).join();
  describe(notes, lasting('partition'));
  await rolledOut();
  expect(await planOf('one')).toContain('qflow-chaos/allowed=true');
  await kubectl(`label namespace ${name} qflow-chaos/allowed=true`);

  expect(await planOf('one')).toMatch(/not runnable.*NET_ADMIN.*PodSecurity "baseline/);
  expect(await planOf('app/web-killed')).not.toContain('not runnable');
  expect(await planOf('app/web-deleted --blast-radius 0.3')).toMatch(/not runnable.*blast radius/);
  await kubectl('create -f -', listOf([budget('web', 2)]));
  expect(await planOf('app/web-deleted')).toMatch(/not runnable.*PodDisruptionBudget web allows 0/);
  await restrictTo((await chaos('doctor --config chaos.json')).out.replace('pods/eviction', 'none'));
  expect(await planOf('app/web-evicted')).toMatch(/not runnable.*create pods\/eviction/);
});

test('a pod outside the selection that has used up a shared budget prevents a deletion', async () => {
  const shared = { ...budget('all', 2), spec: { minAvailable: 2, selector: {} } };
  const pending = deployment('other', { replicas: 1, partOf: 'office', pod: { schedulerName: 'none' } });
  const { describe, run } = await testNamespace([...deployment('web'), ...pending, shared]);
  describe(notes, { experiments: [single('deleted', 'delete-pod')] });

  expect(await run('one').details()).toMatchObject([
    { verdict: 'inconclusive', reason: expect.stringContaining('allows no further disruption') },
  ]);
});

test('a pause and a crash need no root under the level restricted', async () => {
  const securityContext = { runAsUser: 1234, runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
  const { describe, run, kubectl, rolledOut, name } = await testNamespace(
    deployment('web', { pod: { securityContext } }),
  );
  await kubectl(`label namespace ${name} pod-security.kubernetes.io/enforce=restricted`);
  await rolledOut();
  describe(notes, { experiments: [single('pause', 'pause'), single('crash', 'crash')] });

  const details = await run('one').details();

  expect(details, details.map(({ reason }) => reason).join('\n')).toMatchObject([
    { verdict: 'pass' },
    { verdict: 'pass' },
  ]);
});
