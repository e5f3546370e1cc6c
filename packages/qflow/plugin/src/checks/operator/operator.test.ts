import type { History, Json } from '@qflow/checkers';
import type { Outcome } from '@qflow/core';
import { expect, test } from 'vitest';
import { operatorEvents } from '../../controls/operator-control.ts';
import { fillAndEmpty } from '../../controls/store-cycle.ts';
import { fullStoreEmpties } from './full-store-empties.ts';
import { removedMemberRefuses } from './removed-member-refuses.ts';

const recorded = (f: string, value: Json): History => ({
  events: [{ index: 0, time: 0, process: 'nemesis', type: 'info', phase: 'invoked', f, value }],
});

test.each([
  ['fail', 'removed', false, 'pass'],
  ['fail', 'removed', true, 'fail'],
  ['fail', 'too-large', false, 'fail'],
  ['ok', '', false, 'fail'],
  ['info', 'timeout', false, 'inconclusive'],
])('a removed member whose write ends in %s "%s", ready: %s, is a %s', (type, error, isReady, verdict) => {
  const probe = { node: 'n1', isReady, responses: [{ write: 'document', type, error: 'it was removed', code: error }] };
  expect(removedMemberRefuses().check(recorded(operatorEvents.removedMember, probe)).verdict).toBe(verdict);
});

test('a timeout says that the check gave up, so that the run cannot pass', () => {
  const probe = { node: 'n1', isReady: false, responses: [{ write: 'document', type: 'info', error: 'timeout' }] };
  const cycle = { files: 3, refusal: 'full', stuck: { step: 'unpinning', error: 'timeout', isRefusal: false } };

  expect(removedMemberRefuses().check(recorded(operatorEvents.removedMember, probe))).toHaveProperty('decided');
  expect(fullStoreEmpties().check(recorded(operatorEvents.storeCycle, cycle))).toHaveProperty('decided');
});

const served: Outcome = { type: 'ok', value: null };
const full: Outcome = { type: 'fail', error: 'it has no room', code: 'disk-full' };

test.each<[string, Record<string, Outcome>, string]>([
  ['is sound', {}, 'pass'],
  ['refuses to list', { pins: full }, 'fail'],
  ['refuses to unpin', { unpin: full }, 'fail'],
  [
    'is short of memory, and names its disk',
    { unpin: { type: 'fail', error: 'disk', code: 'overloaded' } },
    'inconclusive',
  ],
  ['frees no space', { unpin: served }, 'fail'],
  ['responds too late', { unpin: { type: 'info', error: 'timeout' } }, 'inconclusive'],
  ['never fills up', { keep: served }, 'inconclusive'],
])('filling and emptying a store that %s', async (_, responses, verdict) => {
  const files = new Set<string | undefined>();
  let nowNs = 0;
  const sleep = async (delayMs: number): Promise<void> => {
    nowNs += delayMs * 1e6;
  };
  const cycle = await fillAndEmpty(
    {
      nodes: [{ name: 'n1', index: 0 }],
      clock: { nowNs: () => nowNs, sleep },
      async send(_node, { f, key }) {
        if (f in responses) return responses[f]!;
        if (f === 'keep' && key!.includes('-1/')) return { type: 'info', error: 'timeout' };
        if (f === 'unpin' && !files.has(key))
          return { type: 'fail', error: 'conflict: this block is not pinned', code: 'conflict' };
        if (f === 'keep' && files.size === 3) return full;
        if (f === 'keep') files.add(key);
        if (f === 'unpin') files.delete(key);
        return served;
      },
    },
    10,
  );
  expect(fullStoreEmpties().check(recorded(operatorEvents.storeCycle, cycle)).verdict).toBe(verdict);
});
