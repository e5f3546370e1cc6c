import { readFileSync } from 'node:fs';
import { type ChaosTestResults, type ExperimentResult, resultSchema } from '@qflow/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { objectivesOf } from '../../analysis/objectives.ts';
import { topologyOf } from '../../analysis/topology.ts';
import { untestedIn } from '../../analysis/untested.ts';
import { summary } from '../../console/summary.ts';
import { recordOf } from '../../history/record.ts';
import { findings } from './findings.ts';
import { layoutOf } from './map-layout.ts';
import { tiles } from './tiles.ts';

const fixture = resultSchema.parse(
  JSON.parse(readFileSync(new URL('../../../fixtures/result.json', import.meta.url), 'utf8')),
);
const passed = fixture.nodeFailure.details[0]!;
const audit = { actor: 'a', machine: 'm', production: false, objectives: { rtoMs: 1_000, rpoMs: 500 }, omitted: [] };

function runOf(
  changes: readonly Partial<ExperimentResult>[],
  run: Partial<ChaosTestResults['run']> = {},
): ChaosTestResults {
  const details = changes.map((change, place) => ({ ...passed, id: `app/e${place}`, ...change }));
  const failurePoints = details.flatMap(({ id, checks }) =>
    checks
      .filter(({ verdict }) => verdict === 'fail')
      .map(({ name, category = 'other', evidence }) => ({
        ...fixture.nodeFailure.failurePoints[0]!,
        experiment: id,
        category,
        description: `${name}: it failed`,
        evidence,
      })),
  );
  return {
    ...fixture,
    run: { ...fixture.run, audit, ...run },
    nodeFailure: { ...fixture.nodeFailure, details, failurePoints },
    networkPartition: fixture.byzantineNode,
  };
}

const outage = (value: number | null, more = {}) => ({
  metrics: { longestOutage: { value, unit: 'ms', n: 1, interval: null, definition: '', ...more } },
});
const kept = (verdict: 'pass' | 'fail' | 'inconclusive', ...evidence: object[]) => ({
  checks: [{ name: 'kept', category: 'durability' as const, verdict, evidence }],
});

test.each<[string, Partial<ExperimentResult>[]]>([
  ['met', [outage(0), outage(1_000)]],
  ['missed', [outage(10), outage(1_001)]],
  ['missed', [outage(null, { atLeast: 2_000 })]],
  ['not shown', [outage(900), outage(null, { atLeast: 10 })]],
  ['not shown', [{ ...outage(10), verdict: 'aborted' }]],
  ['not shown', [{ ...outage(0), faults: [] }]],
])('the recovery time objective is %s (%#)', (status, details) => {
  expect(objectivesOf(runOf(details))[0]).toMatchObject({ name: 'RTO', status });
});

test.each<[string, Partial<ExperimentResult>[]]>([
  ['met', [kept('pass'), kept('fail', { lostWrites: 3, lostSpanMs: 400 })]],
  ['missed', [kept('fail', { lostWrites: 9, lostSpanMs: 600 })]],
  ['not shown', [kept('fail')]],
  ['not shown', [kept('pass'), kept('inconclusive')]],
  ['not shown', [{ checks: [] }]],
])('the recovery point objective is %s (%#)', (status, details) => {
  expect(objectivesOf(runOf(details))[1]).toMatchObject({ name: 'RPO', status });
});

test('consistency counts decided checks, and is unknown without one', () => {
  const reading = (...details: Partial<ExperimentResult>[]) => recordOf(runOf(details)).metrics?.consistency;

  expect(reading(kept('pass'), kept('fail'), kept('inconclusive'))).toEqual({ value: 1, n: 2 });
  expect(reading(kept('inconclusive'))).toEqual({ value: null, n: 0 });
});

test('a trend takes only runs of the same experiments', () => {
  const now = recordOf(runOf([kept('fail')]));
  const after = (...details: Partial<ExperimentResult>[]) =>
    tiles(now, [recordOf(runOf(details, { id: 'before' }))]).text;

  expect(after(kept('pass'))).toContain('"worse">▲</i> from 0 violations');
  expect(after(kept('pass'), kept('pass'))).not.toContain('▲');
});

test('an experiment with a verdict in an earlier run is not listed as never tested', () => {
  const now = runOf([{ verdict: 'aborted' }], {
    audit: { ...audit, omitted: [{ id: 'app/other', reason: 'not chosen' }] },
  });
  const never = (earlier: ChaosTestResults) =>
    untestedIn(now, [recordOf(earlier)]).never.flatMap(({ subjects }) => subjects);

  expect(never(runOf([{}]))).toEqual(['app/other']);
  expect(never(runOf([{}], { environment: 'simulation' }))).toEqual(['app/e0', 'app/other']);
});

const service = (name: string, ...calls: string[]) => ({ name, nodes: [name], role: 'server', calls });

test('a link fault colours its link, and a node fault its service', () => {
  const onDb = { ...passed.faults[0]!, nodes: ['db'] };
  const result = runOf(
    [{ faults: [onDb] }, { verdict: 'fail', faults: [{ ...onDb, links: [{ from: 'db', to: 'web' }] }] }],
    {
      services: [service('web', 'db', 'queue'), service('db'), service('queue')],
    },
  );
  const { services, calls } = topologyOf(result);

  expect(services.map(({ experiments }) => experiments[0]?.verdict)).toEqual([undefined, 'pass', undefined]);
  expect(calls.map(({ experiments }) => experiments[0]?.verdict)).toEqual(['fail', undefined]);
});

test.each([
  ['killed', 'held', ['pass', undefined]],
  ['killed', 'not-reached', [undefined, undefined]],
  ['cut', 'held', [undefined, 'pass']],
] as const)('after a case "%s" that was %s, caller and callee have the verdicts %j', (fault, outcome, verdicts) => {
  const cases = [{ id: '1', name: fault, call: 'commit', fault, outcome, link: { from: 'web', to: 'db' } }];
  const result = runOf([{ faults: [], cases }], { services: [service('web', 'db'), service('db')] });

  expect(topologyOf(result).services.map(({ experiments }) => experiments[0]?.verdict)).toEqual(verdicts);
});

test('no call passes through a service on the map, even with cycles', async () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const possible = names.flatMap((from) => names.filter((to) => to !== from).map((to) => ({ from, to })));
  await fc.assert(
    fc.property(fc.subarray(possible), (calls) => {
      const { slotOf, routeOf } = layoutOf(names, calls);
      const slots = [...names.map(slotOf), ...calls.flatMap((call) => routeOf(call).slice(1, -1))];
      expect(new Set(slots.map(({ column, row }) => `${column} ${row}`)).size).toBe(slots.length);
      for (const { from, to } of calls) expect(slotOf(from).column).not.toBe(slotOf(to).column);
    }),
  );
});

test('a dropped request is no failed recovery', () => {
  const checks = [{ name: 'drains', category: 'recovery' as const, verdict: 'fail' as const, evidence: [] }];
  const result = runOf([{ verdict: 'fail', checks, ...outage(400) }]);

  expect(findings(result, () => '').text).toContain('Requests are dropped');
  expect(objectivesOf(result)[0]).toMatchObject({ text: '400 ms', status: 'met' });
});

test('the tiles keep added downtime apart from that under faults, and show no speed-up', () => {
  const metric = (value: number, unit = 'ms') => ({ value, unit, n: 1, interval: null, definition: '' });
  const metrics = {
    downtimeAdded: metric(700),
    downtimeUnderFaults: metric(4_500),
    degradation: metric(0.64, 'ratio'),
  };
  const { text } = tiles(recordOf(runOf([{ metrics }, { metrics }])), []);

  expect(text).toContain('<b>1.4 s</b><small>beside 9 s under faults</small>');
  expect(text).toContain('<h2>Degradation</h2>\n<b>none</b>');
});

test.for([
  [{ value: 900, n: 2 }, { value: 1_500, n: 2 }, '900 ms', '1.5 s'],
  [{ value: null, atLeast: 900, n: 2 }, { value: null, atLeast: 1_500, n: 2 }, '> 900 ms', '> 1.5 s'],
  [{ value: null, n: 0 }, { value: 0, n: 0 }, 'none', '0 ms'],
] as const)(
  'the longest outage stands beside the MTTR, in the console and in the tiles (%#)',
  ([mean, longest, ...texts]) => {
    const result = structuredClone(fixture);
    const { mttr, mtbf, longestOutage } = result.summary.metrics;
    Object.assign(mttr, mean);
    Object.assign(longestOutage, longest);
    if (mean.n === 0) mtbf.atLeast = 5_000;

    const shown = [...tiles(recordOf(result), []).text.matchAll(/<h2>(.*)<\/h2>\n<b>(.*?)<\/b>/g)];

    expect(shown.slice(0, 2).map(([, title, text]) => [title, text!.replace('&gt;', '>')])).toEqual([
      ['MTTR', texts[0]],
      ['Longest outage', texts[1]],
    ]);
    expect(summary(result, { width: undefined, colors: false })).toMatch(
      new RegExp(`^MTTR +${texts[0]} .*\nLongest outage +${texts[1]} `, 'm'),
    );
  },
);

test('a tile has no trend against figures of another definition, and says so', () => {
  const now = recordOf(fixture);
  const { definitions, ...stored } = now;
  const metrics = { mttr: { value: 100, n: 9 }, availability: { value: 0.5, n: 9 } };

  const [mttr, availability] = tiles(now, [{ ...stored, id: 'before', metrics }]).text.split('</section>');

  expect(mttr).toContain('<div class="trend"><small>no trend: defined differently before</small></div>');
  expect(availability).toContain('from 50 %');
});
