import { expect, test } from 'vitest';
import { httpStatus } from '../engine/entries/http.ts';
import { factOfRead } from '../instruments/effects/facts.ts';
import { Times } from '../instruments/effects/generated.ts';
import { judge } from '../judge/judge.ts';
import { testOperation } from '../sources/operations/operations.ts';
import { twoLooks } from '../testing/actors.ts';
import { simulate } from '../testing/simulate.ts';
import { recordOf } from './held-reads.ts';

let views = 0;
const read = (body: object, status = 200) =>
  factOfRead(
    'GET /pots',
    { ...httpStatus(status), body: { ...body, views: views++ } },
    { nameOf: String, times: new Times() },
  );
const [before, after] = [
  { sum: 200, count: 1, names: ['a'] },
  { sum: 200, count: 2, names: ['a', 'b'] },
];

test.each([
  [before, 200, []],
  [after, 200, []],
  [{ ...after, sum: 230 }, 200, ['torn-read']],
  [{ ...after, count: 1 }, 200, ['mixed-read']],
  [{}, 404, []],
  [{}, 500, ['error-in-race']],
])('a held read that gets %j with %i breaks %j', (body, status, rules) => {
  const violations = judge(recordOf(read(body, status), [read(before), read(before)], [read(after), read(after)]));

  expect(violations.map(({ rule }) => rule)).toEqual(rules);
});

test.each([
  [true, ['torn-read']],
  [false, []],
])(
  'a read reports its own duration beside a sum of milliseconds. With two snapshots (%s) it breaks %j',
  async (bug, expected) => {
    const plain = twoLooks(bug, ({ cents }, { spent = 0 }) => ({ billable_ms: cents + spent }));
    let nowNs = () => 0;
    const { rules } = await simulate(
      (instruments) => {
        nowNs = () => instruments.run.cluster.clock.nowNs();
        return testOperation(instruments, 'spend', 'races');
      },
      {
        ...plain,
        async read(request) {
          const fromNs = nowNs();
          const body = Object(await plain.read!(request));
          return { ...body, spentOnThis: Math.round((nowNs() - fromNs) / 1e6) };
        },
      },
    );

    expect(rules).toEqual(expected);
  },
);
