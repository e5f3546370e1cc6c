import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type FaultRecord, metricSchema } from '../result/result.ts';
import { measureAll, metricCatalogue } from './catalogue.ts';
import { downtimeMetrics } from './downtime.ts';
import type { Interval, Measured, ScheduledOperation } from './measured.ts';
import { outages } from './outages.ts';
import { seriesOf, seriesParts } from './series.ts';
import { meanOf, meanTimeOf, quantileOf, shareOf, studentT } from './statistics.ts';

const EVERY_MS = 20;

const over = (fromMs: number, toMs: number) => ({ fromMs, toMs, isOver: true });

/** Fifty operations a second over a baseline of 1 s and a harm of 4 s; `latencyMs` says how long each takes, or null. */
function run(latencyMs: (dueMs: number) => number | null, more: Partial<Measured> = {}): Measured {
  const operations = Array.from({ length: 250 }, (_, place): ScheduledOperation => {
    const dueMs = place * EVERY_MS;
    const took = latencyMs(dueMs);
    return took === null
      ? { dueMs, endedMs: dueMs + 2_000, outcome: 'info', isServed: false }
      : { dueMs, endedMs: dueMs + took, outcome: 'ok', isServed: true };
  });
  return {
    operations,
    phases: new Map([
      ['baseline', { fromMs: 0, toMs: 1_000 }],
      ['harm', { fromMs: 1_000, toMs: 5_000 }],
    ]),
    harms: [{ f: 'crash', nodes: ['n1'], atMs: 2_000 }],
    healedAtMs: [4_000],
    faults: [over(2_000, 4_000)],
    recoveries: [],
    nodeOutages: [],
    nodeEvents: [],
    endMs: 5_000,
    ...more,
  };
}

const measure = (name: string, measured: Measured) => measureAll(measured)[name];
const between = (from: number, to: number) => (dueMs: number) => dueMs >= from && dueMs < to;

test('without a failure there is no outage: MTTR and MTBF are null, each with its reason', () => {
  const quiet = run(() => 5);

  expect(outages(quiet)).toEqual([]);
  expect(measure('mttr', quiet)).toMatchObject({ value: null, n: 0, reason: 'no fault caused an outage' });
  expect(measure('mtbf', quiet)).toMatchObject({ value: null, reason: 'no outage in 4000 ms: longer than that' });
  expect(measure('availability', quiet)).toMatchObject({ value: 1, n: 200 });
});

test('an outage lasts from the first operation without success to the next success', () => {
  const isDown = between(2_000, 3_000);
  const broken = run((dueMs) => (isDown(dueMs) ? null : 5));

  expect(outages(broken)).toEqual([{ fromMs: 2_000, toMs: 3_005, isOver: true }]);
  expect(measure('mttr', broken)).toMatchObject({ value: 1_005, n: 1, unit: 'ms' });
  expect(measure('harmToRecovery', broken)).toMatchObject({ value: 1_005 });
  expect(measure('mtbf', broken)).toMatchObject({ value: 2_995, n: 1 });
  expect(measure('availability', broken)).toMatchObject({ value: 150 / 200 });
  expect(measure('timeAvailability', broken)?.value).toBeCloseTo(1 - 1_005 / 4_000);
});

test('a stall is an outage though everything is answered in the end: an answer too late is no success', () => {
  const stalled = run((dueMs) => (between(2_000, 2_600)(dueMs) ? 2_600 - dueMs : 5));

  expect(outages(stalled)).toEqual([{ fromMs: 2_000, toMs: 2_600, isOver: true }]);
  expect(measure('availability', stalled)).toMatchObject({ value: 1 });
});

test('where nothing was served before the harm nobody can tell an outage, and no figure says that there was none', () => {
  const dead = run(() => null);

  for (const name of ['mttr', 'harmToRecovery', 'mtbf', 'timeAvailability']) {
    expect(measure(name, dead)).toMatchObject({ value: null, reason: expect.stringContaining('to compare with') });
  }
  expect(measure('availability', dead)).toMatchObject({ value: 0, n: 200 });
});

test('a system that never came back has no time to repair, but one that is longer than what was seen', () => {
  const faults = [over(2_000, 2_400), over(4_000, 4_400)];
  const lost = run((dueMs) => (between(2_000, 2_500)(dueMs) || dueMs >= 4_000 ? null : 5), { faults });

  expect(outages(lost)?.map(({ isOver }) => isOver)).toEqual([true, false]);
  // 505 ms, and at least 1000 ms.
  expect(measure('mttr', lost)).toMatchObject({
    value: null,
    n: 2,
    interval: null,
    atLeast: 752.5,
    reason: 'longer than 753 ms: 1 of 2 outages had not ended with the load',
  });
  const dead = run((dueMs) => (dueMs >= 2_000 ? null : 5));
  expect(measure('timeToFirstSuccess', dead)).toMatchObject({ value: null, n: 1, atLeast: 3_000 });
});

test('a single failure is no outage, the last one neither', () => {
  expect(outages(run((dueMs) => (dueMs === 2_000 ? null : 5)))).toEqual([]);
  expect(outages(run((dueMs) => (dueMs === 4_980 ? null : 5)))).toEqual([]);
});

test('responses that are still slow at the end of the load end their outage', () => {
  const slow = run((dueMs) => (dueMs >= 4_000 ? 200 : 5));

  expect(measure('mttr', slow)).toMatchObject({ value: 1_180, n: 1 });
});

test('an outage does not end with the load, however long the recovery goes on after that', () => {
  const dead = run((dueMs) => (dueMs >= 2_000 ? null : 5));
  const phases = new Map([...dead.phases, ['recovery', { fromMs: 5_000, toMs: 90_000 }]]);

  expect(measure('mttr', { ...dead, phases })).toMatchObject({ value: null, atLeast: 3_000 });
});

describe('an outage of a second, and two blips after it', () => {
  const isDown = (dueMs: number) =>
    [between(1_000, 2_000), between(3_000, 3_100), between(4_000, 4_100)].some((is) => is(dueMs));
  const under = (...faults: Interval[]) => run((dueMs) => (isDown(dueMs) ? null : 5), { faults });

  test('are one outage of their fault, for MTTR and MTBF alike', () => {
    const measured = under(over(1_000, 1_500));

    expect(outages(measured)).toHaveLength(3);
    expect(measure('mttr', measured)).toMatchObject({ value: 1_005, n: 1 });
    expect(measure('mtbf', measured)).toMatchObject({ value: 2_995, n: 1 });
    expect(measure('longestOutage', measured)).toMatchObject({ value: 1_005 });
  });

  test('count once where their faults overlap, and for each fault otherwise', () => {
    expect(measure('mttr', under(over(1_000, 3_100), over(3_000, 4_100)))).toMatchObject({ value: 1_005, n: 1 });
    expect(measure('mttr', under(over(1_000, 2_000), over(3_000, 4_100)))).toMatchObject({ value: 555, n: 2 });
  });

  test('are not averaged with a fault that caused none', () => {
    expect(measure('mttr', under(over(1_000, 1_500), over(4_600, 4_700)))).toMatchObject({ value: 1_005, n: 1 });
  });
});

test('a node that serves nothing after a fault is an outage, although few requests meet it', () => {
  const hanging = run(() => 5, { nodeOutages: [over(4_000, 4_900)] });

  expect(measure('mttr', hanging)).toMatchObject({ value: 900, n: 1 });
});

test('the time from the healing is the longest recovery that the run has timed', () => {
  const timed = (...recoveries: Interval[]) =>
    measure(
      'healToRecovery',
      run(() => 5, { recoveries }),
    );

  expect(timed(over(2_000, 2_800), over(4_000, 4_100))).toMatchObject({ value: 800, n: 2 });
  expect(timed({ ...over(4_000, 5_000), isOver: false })).toMatchObject({ value: null, atLeast: 1_000 });
  expect(timed()).toMatchObject({ value: null, n: 0 });
});

test('time to detect counts the first sign of a node that was not harmed', () => {
  const event = (node: string, name: string, atMs: number) => ({ node, event: name, value: null, atMs });
  const nodeEvents = [
    event('n2', 'view-change', 1_500),
    event('n1', 'view-change', 2_010),
    event('n2', 'finalized', 2_020),
    event('n2', 'peer-disconnected', 2_100),
  ];

  expect(
    measure(
      'timeToDetect',
      run(() => 5, { nodeEvents }),
    ),
  ).toMatchObject({ value: 100, n: 1 });
  expect(
    measure(
      'timeToDetect',
      run(() => 5),
    ),
  ).toMatchObject({ value: null, reason: 'no node said that it noticed' });
  expect(
    measure(
      'timeToDetect',
      run(() => 5, { harms: [] }),
    ),
  ).toMatchObject({ reason: 'no fault was verified' });
});

test('time to the first success counts operations that fell due after the harm', () => {
  const stalled = run((dueMs) => (between(1_990, 2_400)(dueMs) ? 2_400 - dueMs : 5));

  expect(measure('timeToFirstSuccess', stalled)).toMatchObject({ value: 400 });
});

test('latency counts from the intended start, and is apart by phase', () => {
  const slower = run((dueMs) => (dueMs < 1_000 ? 10 : 40));

  expect(measure('latencyP50Baseline', slower)).toMatchObject({ value: 10, n: 50 });
  expect(measure('latencyP99Harm', slower)).toMatchObject({ value: 40, n: 200 });
  expect(measure('latencyP50Recovery', slower)).toMatchObject({ value: null });
  expect(measure('degradation', slower)).toMatchObject({ value: 4 });
  expect(measure('throughputHarm', slower)).toMatchObject({ value: 50 });
});

test('whatever the history, every metric fits the result: a finite number, or null with the reason', async () => {
  const time = fc.double({ min: 0, max: 6_000, noNaN: true });
  const operation = fc
    .record({
      dueMs: time,
      tookMs: fc.option(time),
      outcome: fc.constantFrom('ok', 'fail', 'info'),
      isServed: fc.boolean(),
    })
    .map(({ tookMs, ...rest }) => ({ ...rest, endedMs: tookMs === null ? null : rest.dueMs + tookMs }));
  await fc.assert(
    fc.property(fc.array(operation), fc.array(time), fc.boolean(), (operations, times, hasPhases) => {
      const measured = run(() => 5, {
        operations: [...operations].sort((a, b) => a.dueMs - b.dueMs),
        harms: times.map((atMs) => ({ f: 'crash', nodes: [], atMs })),
        healedAtMs: times,
        ...(hasPhases ? {} : { phases: new Map() }),
      });

      for (const found of Object.values(measureAll(measured))) {
        metricSchema.parse(found);
        expect(found.value === null).toBe(found.reason !== undefined);
        if (found.unit === 'ms') expect(found.interval?.[0] ?? found.atLeast ?? 0).toBeGreaterThanOrEqual(0);
      }
    }),
  );
});

test('the catalogue names each metric once', () => {
  const names = metricCatalogue.map(({ name }) => name);

  expect(new Set(names).size).toBe(names.length);
});

test('the series puts each operation in the second of its intended start', () => {
  const series = seriesOf(run((dueMs) => (between(2_000, 3_000)(dueMs) ? null : 5)));

  expect(series).toHaveLength(5);
  expect(series[2]).toEqual({ atMs: 2_000, ok: 0, fail: 0, info: 50, p50: null, p99: null });
  expect(series[3]).toEqual({ atMs: 3_000, ok: 50, fail: 0, info: 0, p50: 5, p99: 5 });
});

test('the series counts an expectation that did not hold as served, for it was answered', () => {
  const mismatch: ScheduledOperation = { dueMs: 100, endedMs: 110, outcome: 'fail', isServed: true };

  expect(seriesOf({ operations: [mismatch] })).toEqual([{ atMs: 0, ok: 1, fail: 0, info: 0, p50: 10, p99: 10 }]);
});

describe('statistics', () => {
  test('operations of one run are no independent trials: a share of them has no interval', () => {
    expect(shareOf(10, 20, '')).toEqual({ value: 0.5, n: 20, interval: null });
    expect(shareOf(0, 0, 'nothing')).toMatchObject({ value: null, reason: 'nothing' });
  });

  test('no part of an interval of times is below zero', () => {
    expect(meanOf([1, 1, 100], '').interval?.[0]).toBeLessThan(0);
    expect(meanTimeOf([1, 1, 100], '').interval?.[0]).toBe(0);
    expect(meanTimeOf([5, 6, 7], '')).toEqual(meanOf([5, 6, 7], ''));
  });

  test("Student's interval for 1, 2, 3", () => {
    expect(meanOf([1, 2, 3], '')).toMatchObject({ value: 2, n: 3 });
    // 2 ± 4.303 × 1 ÷ √3
    expect(meanOf([1, 2, 3], '').interval?.[1]).toBeCloseTo(4.484, 2);
    expect(meanOf([5], '').interval).toBeNull();
  });

  test.each([
    [11, 2.201],
    [20, 2.086],
    [30, 2.042],
    [120, 1.98],
  ])("Student's t with %d degrees of freedom is %d", (degrees, t) => {
    expect(studentT(degrees)).toBeCloseTo(t, 2);
  });

  test.each([0.5, 0.9, 0.99])(
    'the interval of quantile %d holds it in 95 of 100 cases, or there is none',
    (quantile) => {
      const sizes = [1, 5, 10, 30, 100, 300, 562, 563, 1_000];
      const coverages = sizes.flatMap((n) => {
        const ranks = Array.from({ length: n }, (_, place) => place + 1);
        const { value, interval } = quantileOf(ranks, quantile, '');
        expect(value).toBe(Math.ceil(n * quantile));
        return interval === null || interval === undefined ? [] : [{ n, share: coverage(n, quantile, interval) }];
      });
      expect(coverages.length).toBeGreaterThan(1);
      expect(coverages.filter(({ share }) => share < 0.95)).toEqual([]);
    },
  );
});

/** How likely so many of `n` samples lie below the quantile that it is between the samples of these ranks: the binomial sum. */
function coverage(n: number, quantile: number, [from, to]: readonly [number, number]): number {
  let logOfChance = n * Math.log(1 - quantile);
  let sum = 0;
  for (let below = 0; below < to; below += 1) {
    sum += below >= from ? Math.exp(logOfChance) : 0;
    logOfChance += Math.log(((n - below) / (below + 1)) * (quantile / (1 - quantile)));
  }
  return sum;
}

test('the series by node and by operation has a number for each second of the whole, and none where all is one', () => {
  const asked = (dueMs: number, node: string, f: string, tookMs: number | null): ScheduledOperation => {
    const outcome = tookMs === null ? 'info' : 'ok';
    return { dueMs, endedMs: tookMs === null ? null : dueMs + tookMs, outcome, isServed: tookMs !== null, node, f };
  };
  const operations = [asked(100, 'n1', 'read', 10), asked(200, 'n2', 'read', null), asked(2_100, 'n2', 'read', 30)];

  expect(seriesParts({ operations })).toEqual([
    { by: 'node', name: 'n1', served: [1, 0], unserved: [0, 0], p99: [10, null] },
    { by: 'node', name: 'n2', served: [0, 1], unserved: [1, 0], p99: [null, 30] },
  ]);
  expect(seriesParts({ operations: [...operations, asked(2_200, 'n2', 'write', 5)] }).slice(2)).toMatchObject([
    { by: 'operation', name: 'read', served: [1, 1] },
    { by: 'operation', name: 'write', served: [0, 1] },
  ]);
});

test('under a light load, each failed request stands for the time until the next one', () => {
  const light = (fails: (dueMs: number) => boolean): Measured => {
    const all = run((dueMs) => (fails(dueMs) ? null : 5));
    return { ...all, operations: all.operations.filter(({ dueMs }) => dueMs % 500 === 0) };
  };

  expect(outages(light((dueMs) => dueMs === 1_500 || dueMs === 2_000))).toEqual([
    { fromMs: 1_500, toMs: 2_505, isOver: true },
  ]);
  // One of three nodes is down.
  expect(outages(light((dueMs) => dueMs === 1_500 || dueMs === 3_000))).toMatchObject([{ fromMs: 1_500, toMs: 3_505 }]);
  expect(
    measure(
      'mttr',
      light((dueMs) => dueMs === 2_000),
    ),
  ).toMatchObject({ value: 505, n: 1 });
});

test('failing writes are an outage, although they were slow before the faults too', () => {
  const isWrite = (dueMs: number): boolean => dueMs % 40 === 0;
  const broken = run((dueMs) => (!isWrite(dueMs) ? 5 : between(2_000, 3_000)(dueMs) ? null : 80));

  expect(outages(broken)).toHaveLength(1);
});

test('degradation compares with neither the warm-up nor the requests that met the first fault', () => {
  const warming = run((dueMs) => (dueMs < 60 || dueMs === 980 ? 40 : dueMs < 1_000 ? 5 : 10));

  expect(measure('degradation', warming)?.value).toBe(2);
});

test('downtime is split where the removal of a fault begins, and overlapping faults count once', () => {
  const faults = [
    { injectedAtMs: 2_000, removalAtMs: 2_300, healedAtMs: 2_900 },
    { injectedAtMs: 2_100, removalAtMs: 2_200, healedAtMs: 2_200 },
    { injectedAtMs: null, healedAtMs: null },
  ] as FaultRecord[];
  const downUntil = (toMs: number) => run((dueMs) => (between(2_000, toMs)(dueMs) ? null : 5));

  expect(downtimeMetrics(downUntil(3_000), faults)).toMatchObject({
    downtimeUnderFaults: { value: 300 },
    downtimeAdded: { value: 705 },
  });
  expect(downtimeMetrics(downUntil(5_000), faults).downtimeAdded).toMatchObject({ value: null, atLeast: 2_700 });
});
