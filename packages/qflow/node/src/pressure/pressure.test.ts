import type { Json } from '@qflow/ports';
import { expect, test } from 'vitest';
import { pressureOf, type Shares } from './pressure.ts';

/** A node whose resources are as the test says, and what it says of them. */
function watched({ warns = true, garbage = 0 } = {}) {
  const told: Json[] = [];
  const holds: boolean[] = [];
  let shares: Shares = {};
  let left = garbage;
  const pressure = pressureOf({
    read: () => ({ ...shares, ...(shares.memory === undefined ? {} : { memory: shares.memory + left }) }),
    collect: () => {
      left = 0;
    },
    hold: (isHeld) => holds.push(isHeld),
    emit: (_, value) => told.push(value),
    warns,
  });
  const becomes = (now: Shares) => {
    shares = now;
    pressure.look();
    return pressure.scarcity();
  };
  return { told, holds, becomes };
}

test('says that something is scarce before new work is refused for it, and when it no longer is', () => {
  const { told, becomes } = watched();
  expect(becomes({ memory: 0.5, disk: 0.1 })).toBeNull();
  expect(becomes({ memory: 0.75 })).toEqual({ level: 'degraded', resource: 'memory', share: 0.75 });
  expect(becomes({ memory: 0.9 })).toMatchObject({ level: 'overloaded' });
  expect(becomes({ memory: 0.82 })).toMatchObject({ level: 'overloaded' });
  expect(becomes({ memory: 0.68 })).toMatchObject({ level: 'degraded' });
  expect(becomes({ memory: 0.6 })).toBeNull();
  const low = { level: 'low', resource: null, share: null };
  expect(told).toEqual([
    low,
    { level: 'degraded', resource: 'memory', share: 0.75 },
    { level: 'overloaded', resource: 'memory', share: 0.9 },
    { level: 'degraded', resource: 'memory', share: 0.68 },
    low,
  ]);
});

test('garbage is collected before anything is said to be scarce', () => {
  const { told, becomes } = watched({ garbage: 0.3 });
  expect(becomes({ memory: 0.6 })).toBeNull();
  expect(told).toMatchObject([{ level: 'low' }]);
});

test('nobody is refused for want of descriptors, or of processor time', () => {
  const { becomes } = watched();
  expect(becomes({ descriptors: 1, processor: 0.8 })).toEqual({ level: 'degraded', resource: 'descriptors', share: 1 });
  expect(becomes({ descriptors: 1, disk: 0.9 })).toEqual({ level: 'overloaded', resource: 'disk', share: 0.9 });
});

test('one that gives no warning is known by what it refuses alone', () => {
  const { told, becomes } = watched({ warns: false });
  expect(becomes({ memory: 0.8 })).toBeNull();
  expect(becomes({ memory: 0.9 })).toMatchObject({ level: 'overloaded' });
  expect(told).toMatchObject([{ level: 'low' }, { level: 'overloaded' }]);
});

test('holds the heap while memory is scarce, whatever else is scarcer', () => {
  const { holds, becomes } = watched();
  becomes({ memory: 0.69, processor: 1 });
  expect(holds).toEqual([]);
  for (const memory of [0.7, 0.9, 0.66]) becomes({ memory, processor: 1 });
  expect(holds).toEqual([true]);
  becomes({ memory: 0.6 });
  expect(holds).toEqual([true, false]);
});
