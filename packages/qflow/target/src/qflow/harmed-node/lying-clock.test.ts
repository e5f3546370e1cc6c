import type { Clock } from '@qflow/ports';
import { expect, test } from 'vitest';
import { lyingClock } from './lying-clock.ts';

function clockAt(startMs: number) {
  const time = { ms: startMs };
  const waits: number[] = [];
  const clock: Clock = {
    monotonicMs: () => time.ms,
    calendarMs: () => 1_000_000 + time.ms,
    after(delayMs) {
      waits.push(delayMs);
      return { cancel: () => undefined };
    },
  };
  return { clock, time, waits };
}

test('is right until it is told otherwise', () => {
  const { clock, time, waits } = clockAt(500);
  const lying = lyingClock(clock);
  time.ms += 100;
  lying.clock.after(50, () => undefined);

  expect([lying.clock.monotonicMs(), lying.clock.calendarMs(), ...waits]).toEqual([600, 1_000_600, 50]);
});

test('counts at another pace, its timers too, and its calendar is ahead by what that comes to', () => {
  const { clock, time, waits } = clockAt(500);
  const lying = lyingClock(clock);
  lying.skew({ aheadMs: 7_000, rate: 2 });
  time.ms += 100;
  lying.clock.after(50, () => undefined);

  expect([lying.clock.monotonicMs(), lying.clock.calendarMs(), ...waits]).toEqual([700, 1_007_700, 25]);
});

test('corrected, its calendar is right again, and what it has measured never goes back', () => {
  const { clock, time } = clockAt(500);
  const lying = lyingClock(clock);
  lying.skew({ aheadMs: 7_000, rate: 2 });
  time.ms += 100;
  lying.skew(null);
  time.ms += 10;

  expect([lying.clock.monotonicMs(), lying.clock.calendarMs()]).toEqual([710, 1_000_610]);
});
