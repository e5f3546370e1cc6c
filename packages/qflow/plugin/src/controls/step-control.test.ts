import { recordHistory } from '@qflow/core';
import { virtualClock } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { watchRunaways } from './runaway-watch.ts';
import { stepControl } from './step-control.ts';

const execution = (event: string) => ({ node: 'n1', event, value: { execution: 'e1', flow: 'loops' } });

/** A node that ends an execution `endsAfterMs` after it was asked to abort it. */
async function aborted(endsAfterMs: number): Promise<void> {
  let nowMs = 0;
  let endsAtMs = Number.POSITIVE_INFINITY;
  const watch = watchRunaways();
  const pass = (lastsMs: number): void => {
    nowMs += lastsMs;
    if (nowMs >= endsAtMs) watch.note(execution('execution-ended'));
  };
  const clock = {
    nowNs: () => nowMs * 1e6,
    async sleep(lastsMs: number, signal?: AbortSignal) {
      await Promise.resolve();
      signal?.throwIfAborted();
      pass(lastsMs);
    },
  };
  const client = () => ({
    async apply({ f }: { readonly f: string }) {
      if (f === 'start') watch.note(execution('execution-started'));
      if (f === 'abort' && endsAtMs === Number.POSITIVE_INFINITY) endsAtMs = nowMs + endsAfterMs;
      return { type: 'ok' as const, value: null };
    },
    close() {},
  });
  const steps = stepControl(watch, client, clock, recordHistory());
  const flow = { definition: { id: 'loops' }, ends: 'time', limits: {} };
  await steps.runAway({
    owner: 'stranger-1',
    flows: [flow as never],
    ratePerSecond: 1,
    nodes: [{ name: 'n1', index: 0 }],
  });
  await steps.abort('stranger-1');
}

test('flows that end at the last moment are healed: nothing of them is left', async () => {
  await expect(aborted(14_980)).resolves.toBeUndefined();
  await expect(aborted(60_000)).rejects.toThrow('1 executions of stranger-1 are still under way');
});

test.each([
  { limit: {}, starts: 50 },
  { limit: { mostOpen: 15 }, starts: 15 },
])('nodes that respond after a second get $starts starts in it with $limit', async ({ limit, starts }) => {
  const clock = virtualClock();
  let started = 0;
  const client = () => ({
    async apply({ f }: { readonly f: string }) {
      if (f === 'start') {
        started += 1;
        await clock.sleep(1_000);
      }
      return { type: 'ok' as const, value: null };
    },
    close() {},
  });
  const steps = stepControl(watchRunaways(), client, clock, recordHistory());
  const flows = [{ definition: { id: 'loops' }, ends: 'time', limits: {} } as never];

  await steps.runAway({ owner: 'stranger-1', flows, ratePerSecond: 50, nodes: [{ name: 'n1', index: 0 }], ...limit });
  await clock.sleep(990);
  await steps.abort('stranger-1');

  expect(started).toBe(starts);
});
