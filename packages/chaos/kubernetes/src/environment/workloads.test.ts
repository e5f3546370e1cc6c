import { expect, test } from 'vitest';
import type { Discovery } from './discover.ts';
import type { Pod } from './objects.ts';
import { PodEvents } from './pod-events.ts';
import { refusalIn } from './refusals.ts';
import { replicasOf } from './replicas.ts';
import { matches, parseSelector } from './selector.ts';
import { type Inventory, workloadsOf } from './workloads.ts';

const containers = [{ name: 'main', ports: [{ name: 'http', containerPort: 3000 }] }];
const controller = (name: string, spec = {}, pod = {}, kind = 'Deployment') => ({
  kind,
  metadata: { name },
  spec: { ...spec, template: { metadata: { labels: { app: name } }, spec: { containers, ...pod } } },
});
const services = ['web', 'db'].map((name) => ({
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 'http' }] },
}));
const workloads = (controllers: object[], budgets: object[] = [], selection = {}) =>
  workloadsOf({ controllers, services, budgets } as unknown as Inventory, {
    entry: { service: 'web', port: '80' },
    ...selection,
  });

test.each([
  ['app=web', true],
  ['app == web, tier', false],
  ['app in (db, web),!tier', true],
  ['app notin (web)', false],
  ['tier!=front', true],
  ['constructor', false],
])('the selector "%s" matches app=web: %s', (selector, expected) => {
  expect(matches(parseSelector(selector), { app: 'web' })).toBe(expected);
});

test.each(['', ' ', 'app=web,', 'app in web'])('"%s" is no selector', (selector) => {
  expect(() => parseSelector(selector)).toThrow('label selector');
});

test('the entry comes first, and Services tell dependencies from workers', () => {
  const all = [
    controller('db', { replicas: 3 }, {}, 'StatefulSet'),
    controller('mail'),
    controller('idle', { replicas: 0 }),
    controller('web', { replicas: 3 }),
  ];

  expect(workloads(all)).toMatchObject([
    { service: { name: 'web', role: 'server', tolerance: 2, calls: ['db'] }, route: { port: 80, podPort: 3000 } },
    { service: { nodes: ['db-0', 'db-1', 'db-2'], role: 'dependency', tolerance: 1, volatile: true } },
    { service: { nodes: ['mail'], role: 'worker' } },
  ]);
});

test.each([
  [{ selector: 'app=none' }, 'kubernetes.selector: app=none matches'],
  [{ selector: 'app=db' }, 'entry: Service web leads to none of Deployment db'],
  [{ entry: { service: 'web', port: '3000' } }, 'has no port 3000; it has 80'],
])('%j is refused', (selection, message) => {
  expect(() => workloads([controller('web'), controller('db')], [], selection)).toThrow(message);
});

test.each([
  [{ minAvailable: '50%' }, 3],
  [{ maxUnavailable: '30%' }, 3],
  [{ maxUnavailable: 0 }, 0],
  [{ minAvailable: 9 }, 0],
])('the budget %j allows %i of 7 pods', (spec, nodes) => {
  const budget = { metadata: { name: 'all' }, spec: { ...spec, selector: {} } };

  expect(workloads([controller('web', { replicas: 7 })], [budget])[0]?.service.budget?.nodes).toBe(nodes);
});

test.each([
  [{ replicas: 3 }, 0],
  [{ replicas: 9 }, 2],
  [{ replicas: 3, strategy: { rollingUpdate: { maxSurge: 0 } } }, 1],
  [{ replicas: 3, strategy: { type: 'Recreate' } }, 3],
])('a rollout of %j takes %i pods out of service', (spec, count) => {
  expect(workloads([controller('web', spec)])[0]?.unavailableInRollout).toBe(count);
});

test.each([
  ['processes.kill', {}, 'shareProcessNamespace'],
  ['links.cut', { hostNetwork: true }, 'hostNetwork'],
  ['links.cut', {}, '--sidecar-image'],
])('%s is refused for a pod with %j', (need, pod, reason) => {
  const all = workloads([controller('web', {}, pod)]);
  const discovery = { workloads: all, missing: [], admission: {}, options: {} } as unknown as Discovery;

  expect(refusalIn(discovery, all[0]!, need)).toContain(reason);
});

const podOf = (owner: string, state: object) =>
  ({
    metadata: {
      name: owner,
      uid: owner,
      labels: { 'pod-template-hash': 'x' },
      ownerReferences: [{ kind: 'ReplicaSet', name: `${owner}-x` }],
    },
    spec: { containers },
    status: { containerStatuses: [{ name: 'main', containerID: 'first', state }] },
  }) as unknown as Pod;

test('a pod of a Deployment with a similar name fills no replica', () => {
  expect(replicasOf(workloads([controller('web')]), [podOf('web-admin', {})])[0]?.pod).toBeUndefined();
});

test.each([true, false])('an exit is recorded once; caused by a fault: %s', (isCaused) => {
  const pods = new Map([['web', podOf('web', { running: {} })]]);
  const recorded: object[] = [];
  const replicas = replicasOf(workloads([controller('web')]), pods.values());
  const history = { nodeEvent: ({ value }: { value: unknown }) => void recorded.push(value as object) };
  const events = new PodEvents({ replicas, pods, history, onInterference: expect.unreachable });
  if (isCaused) events.expected.add('first');

  pods.set('web', podOf('web', { terminated: { exitCode: 137, containerID: 'first' } }));
  events.changed(pods.get('web')!);
  events.changed(pods.get('web')!);

  expect(recorded.map((value) => 'unexpected' in value)).toEqual([!isCaused]);
});
