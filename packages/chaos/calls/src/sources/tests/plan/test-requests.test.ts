import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Statement } from '../../../instruments/trace/statement.ts';
import { Effects } from '../../../plan/effects.ts';
import { Filter } from '../../../plan/filter.ts';
import { type Borrowing, countCrossTestPairs, jobsOf } from '../../../plan/jobs.ts';
import { planOf } from '../../../plan/plan.ts';
import type { Selection } from '../../../plan/selection.ts';
import { exchangesOf } from '../../../testing/exchanges.ts';
import type { Observation, Replay } from '../observation.ts';
import { TestRequests } from './test-requests.ts';

/** The name of a test, and its requests in the shorthand of `exchangesOf`. */
type Test = readonly [name: string, ...lines: string[]];

function requestsOf([test, ...lines]: Test) {
  return exchangesOf(...lines).map((exchange) => {
    const { endpoint, isRead, touches, changes, place, response } = exchange;
    const tables = (isOld: boolean) => changes.flatMap(({ table, before }) => (!!before === isOld ? table : []));
    const [adds, changed] = [tables(false), tables(true)];
    const summary = [...adds, ...changed].join();
    const all: Statement[] = [
      { shape: '', touches, writes: [] },
      { shape: '', touches: [], writes: adds, verb: 'adds' },
      { shape: '', touches: [], writes: changed, verb: 'changes' },
    ];
    const key = `${place} ${test}`;
    const observation: Omit<Observation, 'order'> = {
      ...{ key, test, carrier: test, endpoint, isRead, hasRoute: true, isRepeatable: true },
      ...{ isShared: false, isEvent: false, mayWriteLate: false, fields: '', input: lines[place]!, reads: [] },
      kind: 'request',
      commits: 1,
      isSignIn: false,
      outcome: Object(response),
      statements: { all, digest: summary, digestOfWrites: summary, summary, mayUseUp: summary !== '' },
    };
    const effects = new Effects([exchange], {});
    const paths = changes.length > 0 && { effect: effects.of(exchange) };
    return { observation, replay: { ...exchange, key, test, route: undefined, ...paths } as Replay };
  });
}

/** Makes the replays that the observations ask for, and plans. */
function plannedFor(tests: readonly Test[], selection: Partial<Selection> = {}, affected?: readonly string[]) {
  const all = tests.flatMap(requestsOf);
  const filter = new Filter({ suites: ['races'], ...selection }, undefined, affected && new Set(affected));
  const requests = new TestRequests(
    all.map(({ observation }, order) => ({ ...observation, order })),
    { filter, skip: [], hasRaces: true, baseline: undefined, isPartial: false, names: [] },
  );
  const replayLog = { replays: new Map<string, Replay>(), untestedReasons: new Map() };
  for (const { key } of requests.dueReplays(replayLog, []))
    replayLog.replays.set(key, all.find(({ replay }) => replay.key === key)!.replay);
  const observed = requests.observedWith(replayLog, []);
  return { observed, plan: planOf(observed, filter), replayLog };
}

function workOf(...given: Parameters<typeof plannedFor>): readonly string[] {
  return jobsOf(plannedFor(...given).plan).flatMap(({ sample, hasOwnCases, pairings, borrowings }) => [
    ...(hasOwnCases ? [`${sample.endpoint} in ${sample.test}`] : []),
    ...pairings.map(
      ({ alternatives: [one] }) => `${one!.first.endpoint} with ${one!.second.endpoint} in ${sample.test}`,
    ),
    ...borrowings.map(({ donor }) => `${sample.endpoint} borrows ${donor.endpoint}`),
  ]);
}

const suite: readonly Test[] = [
  ['spends', 'POST /spend 200 ~cards:1/cents/9/5'],
  ['spends twice', 'POST /spend?1 200 ~cards:1/cents/9/5', 'POST /spend?2 200 ~cards:1/cents/5/1'],
  ['renames a card', 'PUT /name 200 ~cards:2/name/a/b'],
  ['refuses', 'POST /spend 402 ?cards'],
  ['adds', 'POST /notes 201 +notes:1', 'GET /notes 200 ?notes'],
];

test('each path gets one test, and each pair runs once', () => {
  expect(workOf(suite).toSorted()).toEqual([
    'POST /notes in adds',
    'POST /spend in spends',
    'POST /spend with POST /spend in spends twice',
    'PUT /name borrows POST /spend',
    'PUT /name in renames a card',
  ]);
});

test('the order of the tests changes no plan', async () => {
  const orders = fc.shuffledSubarray([...suite], { minLength: suite.length });

  await fc.assert(fc.property(orders, (tests) => void expect(workOf(tests)).toEqual(workOf(suite))));
});

test('the shards together run each job of the whole plan once', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 2, max: 5 }), (count) => {
      const parts = Array.from({ length: count }, (_, index) => workOf(suite, { part: { index, count } }));

      expect(parts.flat().toSorted()).toEqual(workOf(suite).toSorted());
    }),
  );
});

test('a changed endpoint keeps its partners, and no other test is replayed', () => {
  const { replayLog } = plannedFor(suite, {}, ['PUT /name']);

  expect(workOf(suite, {}, ['PUT /name'])).toEqual(['PUT /name in renames a card', 'PUT /name borrows POST /spend']);
  expect([...replayLog.replays.values()].map(({ test: name }) => name).toSorted()).toEqual([
    'renames a card',
    'spends',
  ]);
});

test('a thousand equal requests get one replay', () => {
  const tests = Array.from(
    { length: 1_000 },
    (_, place): Test => [`spends ${place}`, 'POST /spend 200 ~cards:1/cents/9/5'],
  );
  const { plan, replayLog } = plannedFor(tests);

  expect([replayLog.replays.size, plan.rows.map(({ planned }) => planned.path?.requests)]).toEqual([1, [1_000]]);
});

test('equal statements with other input may take another path', () => {
  const { plan } = plannedFor([suite[0]!, ['refunds', 'POST /spend 200 ~cards:1/cents/5/9']]);

  expect(plan.paths.map(({ effect }) => effect).toSorted()).toEqual(['lowers cards.cents', 'raises cards.cents']);
});

test('the route with more ids borrows the other, whatever their tests are called', () => {
  const work = workOf([
    ['a', 'PUT /shops/{shop}/cards/{card} 200 ~cards:1/name/a/b'],
    ['removes a shop', 'DELETE /shops/{shop} 200 -shops:1 -cards:2'],
  ]);

  expect(work).toContain('PUT /shops/{shop}/cards/{card} borrows DELETE /shops/{shop}');
});

test('a path that only adds rows borrows the removal of their parent, although that route has more ids', () => {
  const work = workOf([
    ['a', 'POST /bills 200 +bills:1 ?members'],
    ['removes a member', 'DELETE /members/{member} 200 -members:1'],
  ]);

  expect(work).toContain('POST /bills borrows DELETE /members/{member}');
});

test.each(['classes', 'class_sessions'])('two tests that change %s borrow from each other', (table) => {
  const { plan } = plannedFor([
    ['a', `PUT /a 200 ~${table}:1/name/a/b +notes:1`],
    ['b', `PUT /b 200 ~${table}:2/name/a/b +notes:2`],
  ]);

  expect(plan.crossTestPairs).toHaveLength(1);
});

test('the last request before a refusal races at its own pause, unless it stands for the path anyway', () => {
  const [accepted, refused] = ['POST /seats 201 +seats:1', 'POST /seats 409 ?seats'];
  const placesOfLimits = (...lines: string[]) =>
    plannedFor([['a', ...lines]]).plan.pairings.flatMap(({ at, alternatives: [one] }) =>
      one!.isAtLimit ? at.place : [],
    );

  expect([placesOfLimits(accepted, accepted, accepted, refused), placesOfLimits(accepted, refused)]).toEqual([[2], []]);
});

test('a path tries a bounded number of partners, and the plan counts the others', () => {
  const { plan } = plannedFor(
    Array.from({ length: 12 }, (_, place): Test => [`t${place}`, `PUT /${place} 200 ~cards:1/name/a/b`]),
  );

  expect(Math.max(...jobsOf(plan).map(({ borrowings }) => borrowings.length))).toBe(8);
  expect(countCrossTestPairs(plan, new Map())).toEqual({ all: 66, apart: 0, untried: 66 });
});

test('a likely partner that meets no row in one test gets a try in its own', () => {
  const { plan } = plannedFor([
    ['a', 'POST /bills 200 +bills:1 ?members'],
    ['b', 'DELETE /members/{member} 200 -members:1'],
  ]);
  const [{ key }] = jobsOf(plan).flatMap(({ borrowings }) => borrowings) as [Borrowing];
  const past = {
    samples: new Map(),
    unfinished: new Map(),
    pairings: new Set<string>(),
    isUntested: () => false,
    isLost: () => false,
  };
  const ownersAfter = (hasMet: boolean) =>
    jobsOf(plan, { ...past, borrowings: new Map([[key, hasMet]]) }).flatMap(({ sample, borrowings }) =>
      borrowings.map(() => sample.endpoint),
    );

  expect([ownersAfter(false), ownersAfter(true)]).toEqual([['DELETE /members/{member}'], []]);
});

test('the third GET endpoint with one effect counts as a read, and the plan names that effect', () => {
  const { observed, plan } = plannedFor(['a', 'b', 'c'].map((name): Test => [name, `GET /${name} 200 +log:1`]));

  expect([plan.paths.map(({ endpoint }) => endpoint.name), observed.habits]).toEqual([
    ['GET /a', 'GET /b'],
    ['adds log'],
  ]);
});
