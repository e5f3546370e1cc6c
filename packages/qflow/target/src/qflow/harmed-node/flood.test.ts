import type { Clock } from '@qflow/ports';
import { expect, test } from 'vitest';
import { startFlood } from './flood.ts';
import { isProbe, readProbe } from './probe-message.ts';

/** A clock with one timer, which the test fires. */
function steppedClock() {
  let nowMs = 0;
  let due: { atMs: number; action: () => void } | null = null;
  const clock: Clock = {
    monotonicMs: () => nowMs,
    calendarMs: () => nowMs,
    after(delayMs, action) {
      const timer = { atMs: nowMs + delayMs, action };
      due = timer;
      return {
        cancel() {
          due = due === timer ? null : due;
        },
      };
    },
  };
  const advance = (byMs: number): void => {
    const endMs = nowMs + byMs;
    while (due !== null && due.atMs <= endMs) {
      const { atMs, action } = due;
      due = null;
      nowMs = atMs;
      action();
    }
    nowMs = endMs;
  };
  return { clock, advance };
}

const rule = {
  id: 'rule-1',
  to: 2,
  seed: 1,
  kind: 'flood',
  share: 1,
  byMs: 0,
  bytesPerSecond: 100_000,
  messageBytes: 1_000,
} as const;

test('a flood sends as much bulk as it says, which no peer takes for anything, until it is ended', () => {
  const { clock, advance } = steppedClock();
  const sent: string[] = [];
  let isTakenForSomething = false;
  const send = (to: number, message: Uint8Array, traffic?: string): void => {
    sent.push(`${message.length} bytes of ${traffic} to ${to}`);
    isTakenForSomething ||= !isProbe(message) || readProbe(message) !== null;
  };
  const flood = startFlood(rule, { send }, clock);
  advance(1_000);

  expect(sent.length).toBe(100);
  expect(new Set(sent)).toEqual(new Set(['1000 bytes of bulk to 2']));
  expect(isTakenForSomething).toBe(false);
  expect(flood.count()).toMatchObject({ id: 'rule-1', to: 2, messages: 100, bytes: 100_000 });

  flood.end();
  advance(1_000);
  expect(sent.length).toBe(100);
});
