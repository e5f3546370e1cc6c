import { historyFrom } from '@qflow/checkers';
import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { NodeDidNotStart } from '../../cluster/starting.ts';
import type { Findings } from '../verdict/findings.ts';
import { judge } from '../verdict/judge.ts';
import { Supervisor } from './supervisor.ts';

const n1 = { name: 'n1', index: 0 };
const restart = { undo: 'processes.start', node: 'n1' } as const;

function supervised(undo = async (): Promise<void> => undefined) {
  const time = { ns: 0 };
  const cluster = { nodes: [n1], processes: {}, clock: { nowNs: () => time.ns }, undo } as unknown as Cluster;
  return { time, supervisor: new Supervisor(cluster, { target: {}, onFailedRestart: () => undefined }) };
}

const exitsAt = (...times: readonly number[]) =>
  historyFrom(
    times.map((time, index) => {
      const value = { unexpected: 'it ended with exit code 3' };
      return { type: 'event', index, time, node: 'n1', event: 'process-exited', value, honest: true };
    }),
  );

const verdictOf = (findings: Partial<Findings>) =>
  judge({
    ...{ experiment: { checks: [] }, history: historyFrom([]), isControlRun: false, faults: [], residue: [] },
    ...{ recovery: null, liveness: null, starvation: null, cut: undefined },
    ...findings,
  }).verdict;

test('an exit is planned only from the registration of a restart until that restart', async () => {
  const { time, supervisor } = supervised();
  time.ns = 10;
  await supervisor.journal({ write: async () => undefined }).write({ entry: 'registered', id: 1, undo: restart });
  time.ns = 20;
  await supervisor.members().undo!(restart);

  expect(supervisor.unexpectedExits(exitsAt(5, 15, 25)).map(({ event }) => event.time)).toEqual([5, 25]);
});

test('an exit fails even on a starved host, unless the experiment allows it', () => {
  const exits = supervised().supervisor.unexpectedExits(exitsAt(5));

  expect(verdictOf({ exits, starvation: 'busy' })).toBe('fail');
  expect(verdictOf({ exits, experiment: { checks: [], allowsExits: true } })).toBe('pass');
});

test.each([
  ['exited', null, 'fail'],
  ['exited', 'busy', 'fail'],
  ['late', null, 'fail'],
  ['late', 'busy', 'inconclusive'],
  [null, null, 'inconclusive'],
] as const)('a restart with the failure %s and the starvation %s gives %s', async (failure, starvation, verdict) => {
  const cut = new NodeDidNotStart(n1, 'no luck', failure);
  const { supervisor } = supervised(() => Promise.reject(cut));
  await expect(supervisor.restartExited()).rejects.toBe(cut);

  expect(verdictOf({ failedRestart: supervisor.failedRestart(), cut, starvation })).toBe(verdict);
});
