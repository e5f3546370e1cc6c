import { fakeCluster, virtualClock } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { recordHistory } from '../history/record.ts';
import { withReleasedControls } from './released-controls.ts';
import { undoSchema } from './undo.ts';

type Call = (...values: readonly unknown[]) => Promise<unknown>;
type Released = Readonly<Record<string, Readonly<Record<string, Call>>>>;

function released() {
  const clock = virtualClock();
  const history = recordHistory();
  history.startClock(clock);
  const cluster = fakeCluster({ size: 4, seed: 1, history }, clock);
  return { cluster, controls: withReleasedControls(cluster) as unknown as Released };
}

test.each([
  ['processes', 'slow', 'hasten', 'processes.slow', { stoppedMs: 60, runningMs: 60 }],
  ['disks', 'slow', null, 'disks.slow', 300],
  ['disks', 'fill', 'free', 'disks.fill', undefined],
  ['clocks', 'skew', 'correct', 'clocks.skew', { aheadMs: 1_000, rate: 1 }],
  ['trace', 'arm', 'disarm', 'trace.arm', { event: 'vote', nth: 1 }],
  ['resources', 'exhaustDescriptors', 'restoreDescriptors', 'resources.descriptors', undefined],
])('%s.%s does its harm through the table, and %s takes it back', async (control, harm, undo, name, level) => {
  const { cluster, controls } = released();
  const [node] = cluster.nodes;
  const on = () => cluster.harms!.on({ name, command: null, undone: null });

  await controls[control]![harm]!(node, level);
  expect(await on()).toEqual([node!.name]);
  if (undo === null) return;
  await controls[control]![undo]!(node);
  expect(await on()).toEqual([]);
});

test('all else is that of the cluster', async () => {
  const { cluster, controls } = released();
  const [node] = cluster.nodes;
  await controls.processes!.kill!(node);

  expect(await cluster.processes!.state(node!)).toBe('gone');
  expect(controls.nodes).toBe(cluster.nodes);
});

test('an undo in the words of the first release takes a process as it is identified now', () => {
  const process = { pid: 4_712, startTime: '17', bootId: 'b', reach: 'group' } as const;

  expect(undoSchema.parse({ undo: 'processes.hasten', node: 'n1', process })).toEqual({
    undo: 'lift',
    harm: 'processes.slow',
    on: 'n1',
    process,
  });
});
