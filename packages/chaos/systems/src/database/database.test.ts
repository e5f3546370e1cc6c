import { expect, test, vi } from 'vitest';
import { examplePlaces } from '../system/place.ts';
import { Admin } from './admin.ts';
import { database } from './database.ts';

const minimal = { name: 'ids', start: () => ['server'], connect: () => ({}), operations: { generate: async () => 1 } };
const endpoint = 'tcp://127.0.0.1:1';

test.each([
  [{ setUp() {} }, 'setUp: there is no such option; did you mean "setup"?'],
  [{ connect: undefined }, 'connect: must be a function'],
  [{ start: () => 'server --port 1' }, 'start: a command must be a list of words'],
  [{ start: () => ['server', () => 1] }, 'start: a command must be a list of words'],
  [{ tolerates: 1 }, 'tolerates: must be less than "nodes"'],
  [{ steps: { promote() {} } }, 'steps.promote: needs "isLeader"'],
])('refuses %o', (options, message) => {
  expect(() => database({ ...minimal, ...options } as never)).toThrow(message);
});

test('a promotion brings its experiments and its fault only where there is a standby', () => {
  const withNodes = (nodes: number) => database({ ...minimal, nodes, isLeader: () => true, steps: { promote() {} } });

  expect(withNodes(1)).toMatchObject({ experiments: [], target: { operatorSteps: [] } });
  expect(withNodes(3)).toMatchObject({
    experiments: [{ name: 'nodes/promotion' }, { name: 'network/promotion' }],
    target: { operatorSteps: [{ kind: 'failover' }] },
  });
  expect(withNodes(3).target.tolerance(3)).toBe(0);
});

test('the old primary follows the promoted node', async () => {
  const promote = vi.fn();
  const admin = new Admin({ ...minimal, isLeader: () => promote.mock.calls.length > 0, steps: { promote } });
  const old = examplePlaces(2)[0]!;
  expect(admin.nodeAt(old).primary.name).toBe('n1');

  await admin.step('promote', endpoint, 1, 60_000);
  expect(admin.nodeAt(old).primary.name).toBe('n2');
});

test('a step that does not make its node the leader fails', async () => {
  const admin = new Admin({ ...minimal, isLeader: () => false, steps: { lead() {} } });
  admin.nodeAt(examplePlaces(2)[0]!);

  await expect(admin.step('lead', endpoint, 1, 1)).rejects.toThrow('n2 does not lead');
});
