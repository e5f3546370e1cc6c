import { KnownTraffic } from '@qflow/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { identitiesOf } from '../cases/case-id.ts';
import { samplesOfTraffic } from '../sources/traffic/samples.ts';
import { exchangesOf } from '../testing/exchanges.ts';
import { Effects } from './effects.ts';
import { Traffic } from './endpoints.ts';
import { type Choice, Paths } from './paths.ts';

function pathsOf(lines: readonly string[], choice: Choice = {}) {
  const exchanges = exchangesOf(...lines);
  const effects = new Effects(exchanges, {});
  return new Paths(new Traffic(exchanges, (one) => effects.exceedsRead(one)), effects, samplesOfTraffic(choice), []);
}

const effectsOf = (lines: readonly string[]) =>
  pathsOf(lines).all.map(({ endpoint, effect }) => `${endpoint.name}: ${effect}`);
const caseOf = (title: string): string => identitiesOf([{ call: 'a', fault: 'cut' }], title)[0]!.id;

test.each([
  [
    'the direction of a number',
    ['PUT /a 200 ~cards:1/cents/9/5', 'PUT /a 200 ~cards:1/cents/5/7'],
    ['PUT /a: lowers cards.cents', 'PUT /a: raises cards.cents'],
  ],
  [
    'no direction of an id',
    ['PUT /a 200 ~cards:1/owner_id/9/5', 'PUT /a 200 ~cards:1/owner_id/5/7'],
    ['PUT /a: changes cards.owner_id'],
  ],
  [
    'no time beside other changes',
    ['PUT /a 200 +lines:1 ~carts:1/at//2027-01-02', 'PUT /a 200 +lines:2'],
    ['PUT /a: adds lines'],
  ],
  [
    'a GET that sets a time',
    ['GET /verify 302 ~users:1/verified//2027-01-02'],
    ['GET /verify: changes users.verified'],
  ],
  [
    'no GET that stamps one',
    ['GET /a 200 ~users:1/seen//2027-01-01', 'GET /a 200 ~users:1/seen/2027-01-01/2027-01-02'],
    [],
  ],
  ['no GET that logs as most do', ['GET /a 200 +access_log:1', 'GET /b 200 +access_log:2'], []],
  [
    'a link, and no counter that most reads raise',
    ['GET /a 200 ~logins:1/hits/0/1', 'GET /b 200 ~logins:1/hits/1/2', 'GET /link 200 ~logins:1/hits/2/3 +logins:2'],
    ['GET /link: adds logins'],
  ],
  [
    'a POST to the table of the only GET',
    ['POST /a 200 +links:1', 'GET /b 200 -links:1'],
    ['GET /b: removes links', 'POST /a: adds links'],
  ],
])('the paths have %s', (_, lines, effects) => {
  expect(effectsOf(lines)).toEqual(effects);
});

test.each(['classes', 'class_sessions', 'activities', 'trail_stats', 'audit_log'])(
  'the name %s decides no path',
  (table) => {
    const lines = ['POST /a 200 +notes:1', `POST /a 200 +notes:2 ~${table}:1/seats/9/8`, `GET /b 200 +${table}:2`];

    expect(effectsOf(lines)).toEqual([
      `GET /b: adds ${table}`,
      `POST /a: adds notes; lowers ${table}.seats`,
      'POST /a: adds notes',
    ]);
  },
);

test('no order of the requests changes the paths, or their order', async () => {
  const lines = [
    'POST /b 200 +a:1',
    'POST /b 200 +a:2 +b:1',
    'POST /a 200 -a:1',
    'GET /c 200 -b:1',
    'POST /b 200 +c:1',
    'GET /d 200 ?a',
  ];
  const orders = fc.shuffledSubarray(lines, { minLength: lines.length });

  await fc.assert(
    fc.property(orders, (order) => void expect(effectsOf(order)).toEqual(effectsOf(lines))),
    { seed: 1 },
  );
});

test('the request of the baseline file stands for its path in any order, also under --case', () => {
  const lines = ['POST /a?cents=60 200 ~cards:1/cents/100/40', 'POST /a?cents=10 200 ~cards:2/cents/100/90'];
  const { id, request } = pathsOf(lines).all[0]!;
  const known = new KnownTraffic(
    { tested: [{ endpoint: 'POST /a', paths: [{ id, request }] }], untested: [], isUpdated: false },
    ['POST /a'],
    false,
  );
  const { sample, title } = pathsOf(lines.toReversed(), { known }).all[0]!;

  expect(sample.invocation.url).toBe('/a?cents=60');
  expect(pathsOf(lines.toReversed(), { only: caseOf(title) }).all[0]!.sample).toEqual(sample);
});
