import type { NodeEvent } from '@qflow/checkers';
import type { ClusterNode, HookContext, PlannedOperation } from '@qflow/core';
import { type At, end, historyAt, invoke, phase, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { holdsOut } from '../checks/liveness/holds-out.ts';
import { holdOut } from './permanent-fault.ts';

/** Both nodes make a block final each second until `busyMs`, and n2 refuses reads until `refusesMs`. */
async function judged({ busyMs, refusesMs }: { busyMs: number; refusesMs: number }) {
  let nowMs = 0;
  const events: At[] = [[0, phase('harm')]];
  const nodes = [{ name: 'n1' }, { name: 'n2' }];
  const isRefused = ({ name: node }: ClusterNode, { f, key }: PlannedOperation): boolean => {
    const [process, read] = [events.length, { f, key, node }];
    const refuses = node === 'n2' && nowMs < refusesMs;
    const response = refuses ? end(process, 'fail', { ...read, error: 'overloaded' }) : end(process, 'ok', read);
    events.push([nowMs, invoke(process, read)], [nowMs, response]);
    return refuses;
  };
  const run = {
    endsWith: 'permanent-fault',
    cluster: {
      nodes,
      tolerance: 0,
      clock: { nowNs: () => nowMs * 1e6, sleep: async (ms: number) => (nowMs += ms) },
      observe: async () => nodes.map((node) => ({ node, height: Math.floor(Math.min(nowMs, busyMs) / 1_000) })),
    },
    history: { nodeEvent: ({ node, event, value }: NodeEvent) => events.push([nowMs, said(node, event, value)]) },
    unhealed: () => [],
    finalReads: () => ['a', 'b'].map((key) => ({ f: 'read', key })),
    read: async (reads: PlannedOperation[], asked: ClusterNode[]) =>
      asked.map((node) => reads.filter((read) => isRefused(node, read))),
  };
  await holdOut(run as unknown as HookContext);
  return holdsOut().check(historyAt(...events));
}

test('a node passes that refuses reads only while its backlog lasts', async () => {
  expect(await judged({ busyMs: 40_000, refusesMs: 40_000 })).toMatchObject({ verdict: 'pass' });
});

test.each([
  ['without a backlog', { busyMs: 0, refusesMs: 40_000 }],
  ['after its backlog', { busyMs: 20_000, refusesMs: Infinity }],
  ['behind a backlog that never ends', { busyMs: Infinity, refusesMs: Infinity }],
])('a node fails that refuses reads %s', async (_, node) => {
  expect(await judged(node)).toMatchObject({
    verdict: 'fail',
    reason: expect.stringMatching(/^n2 did not serve "read" of a .*: overloaded$/),
  });
});
