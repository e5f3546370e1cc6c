import type { History } from '@qflow/checkers';
import { type CaseRun, type CaseSelection, casesIn } from '@qflow/core';
import { expect, test } from 'vitest';
import type { Case } from '../cases/case.ts';
import { compared } from '../cases/violation.ts';
import { callsReached, checkOf, checksOf } from '../findings/checks.ts';
import { Masks } from '../instruments/effects/masks.ts';
import { OutsideCalls } from '../instruments/harness/outside-calls.ts';
import { Sampler, type Sampling } from '../instruments/harness/sampler.ts';
import { Waits } from '../instruments/trace/waits.ts';
import { budgets } from '../kinds/attempts/budget.ts';
import type { Candidate } from '../kinds/kind.ts';
import type { Offer } from '../plan/planner.ts';
import { Planner } from '../plan/planner.ts';
import { added } from '../testing/shorthand.ts';
import { CaseRunner } from './run-cases.ts';

/** Each script gives the attempts of one case: `x` fails, `.` holds, and any other misses its call. */
async function historyOf(
  scripts: readonly string[],
  {
    selection,
    learnsMask,
    ...gate
  }: Pick<CaseRun, 'baseline' | 'statusOf'> & { selection?: CaseSelection; learnsMask?: 'relearn' | 'recheck' } = {},
) {
  const events: object[] = [];
  const sampler = new Sampler({ application: { requests: {} } } as never);
  const run = {
    ...gate,
    selection,
    onCase: () => undefined,
    cluster: { clock: { nowNs: () => 0, sleep: async () => undefined } },
  };
  const cases = scripts.map((script, place): Candidate => {
    const left = [...script];
    const one: Case = {
      async attempt() {
        const next = left.shift();
        const violations =
          next === 'x'
            ? [
                {
                  rule: 'incomplete' as const,
                  ...compared({ missing: new Masks().linesOf([added('lines')]), extra: [] }),
                },
              ]
            : [];
        return next === 'x' || next === '.' ? { event: `cut ${place}`, violations, lanes: [], steps: [] } : null;
      },
      ...(learnsMask && { [learnsMask]: async () => sampler.masks.hideRows(added('lines')) }),
    };
    return { spec: { call: `call ${place}`, fault: 'cut', rank: 0 }, open: () => one };
  });
  const log = { record: (event: string, value: object) => events.push({ type: 'event', event, value }) };
  const outside = new OutsideCalls(run as never, { requests: {}, hosting: {} } as never);
  const context = { run, log, outside, sampler, waits: new Waits(run as never) } as unknown as Sampling;
  const runner = new CaseRunner(context);
  await runner.run(context, new Planner({ budget: budgets.thorough } as Offer, selection).select(cases));
  runner.ledger.verifySelection(context.run.selection);
  return { events } as History;
}

const outcomesOf = (history: History) => casesIn(history).map(({ outcome }) => outcome);

test('cases with one cause are one finding, and only the first is repeated', async () => {
  const history = await historyOf(['.', 'x.x', 'x']);

  expect(outcomesOf(history)).toEqual(['held', 'failed', 'failed']);
  expect(checkOf('all-or-nothing').check(history)).toMatchObject({
    verdict: 'fail',
    reason: 'cut 1: the request was acknowledged without its whole effect on lines',
    evidence: [{ cases: { length: 2 } }],
  });
});

test('a finding fails an experiment that lacks its check', async () => {
  const history = await historyOf(['xx']);

  const verdicts = checksOf(['lives', 'serial-order', 'same-outcome']).map((one) => one.check(history).verdict);

  expect(verdicts).toEqual(['pass', 'fail', 'pass']);
});

test('a failure that does not repeat is a warning', async () => {
  const history = await historyOf(['x..']);

  expect(checkOf('all-or-nothing').check(history).verdict).toBe('pass');
  expect(checkOf('same-outcome').check(history)).toMatchObject({
    reason: 'cut 0: in one of 3 attempts, the request was acknowledged without its whole effect on lines',
  });
});

test('a failure that goes away with a new mask is none', async () => {
  expect(outcomesOf(await historyOf(['x..'], { learnsMask: 'relearn' }))).toEqual(['held']);
});

test('a repeated failure is none if the runs without a fault have changed meanwhile, and it then goes away', async () => {
  expect(outcomesOf(await historyOf(['xx.'], { learnsMask: 'recheck' }))).toEqual(['held']);
  expect(outcomesOf(await historyOf(['xxxx'], { learnsMask: 'recheck' }))).toEqual(['failed']);
});

test('a call that is never met leaves the experiment inconclusive, also in the repeat of a failure', async () => {
  const history = await historyOf(['--.', '', 'x']);

  expect(outcomesOf(history)).toEqual(['held', 'not-reached', 'not-reached']);
  expect(callsReached.check(history).verdict).toBe('inconclusive');
});

test('one case runs by its name, and an unknown name is an error', async () => {
  expect(outcomesOf(await historyOf(['xx', '.'], { selection: { only: 'cut: call 1' } }))).toEqual(['held']);
  await expect(historyOf(['.'], { selection: { only: 'abc' } })).rejects.toThrow('there is no case "abc"');
});

test.each([
  ['accepted', false, 'failed'],
  ['accepted', true, 'warned'],
  ['new', false, 'warned'],
] as const)('a single failure that is %s (in an update: %s) has %s', async (status, isUpdated, outcome) => {
  const history = await historyOf(['x..'], { baseline: { untested: [], isUpdated }, statusOf: () => status });

  expect(outcomesOf(history)).toEqual([outcome]);
});
