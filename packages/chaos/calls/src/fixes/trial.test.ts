import { expect, test } from 'vitest';
import { type Attempt, NOTHING, type Rerun } from '../cases/case.ts';
import { callSteps } from '../cases/steps.ts';
import type { Violation } from '../cases/violation.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import type { Call } from '../instruments/trace/call.ts';
import { sqlCalls } from '../testing/sql-calls.ts';
import type { Change } from './candidate.ts';
import { Trial } from './trial.ts';

const calls = sqlCalls(
  'insert into carts',
  'select * from cards',
  'select * from shops',
  'update cards set cents = ?',
).map((call) => ({ ...call, isDurable: call.kind === 'write' }));
const crash = { rule: 'error-in-race', subject: 'cards', sender: 'A', status: 500, isOnPurpose: false } as Violation;
const failedWith = (error: Call['error']): Attempt => ({
  ...NOTHING,
  violations: [crash],
  steps: callSteps([{ ...calls[3]!, outcome: 'error', ...(error && { error }) }], () => 0),
});

interface Story {
  readonly kind?: Change['kind'];
  readonly ofCase?: Attempt | null;
  /** With a hold after the changed call. */
  readonly ofNewHold?: Attempt;
  /** With a hold after the commit before it. */
  readonly ofEarlierHold?: Attempt;
  readonly keepsReferences?: boolean;
  readonly isKnown?: boolean;
  readonly race?: Partial<Occurrence>;
}

function tried({
  kind = 'lock',
  ofCase = NOTHING,
  ofNewHold = NOTHING,
  ofEarlierHold = NOTHING,
  keepsReferences = true,
  isKnown = false,
  race,
}: Story) {
  const request = { name: 'POST /spend', calls };
  const rerun = {
    hold: { held: 0, point: calls[2] },
    lanes: [0],
    attempt: async ({ hold }) => (hold ? (hold.point === calls[0] ? ofEarlierHold : ofNewHold) : ofCase),
    keepsReferences: async () => keepsReferences,
    relearn: async () => undefined,
  } as Partial<Rerun> as Rerun;
  const instruments = { recorder: { underRepair: (_: unknown, work: () => unknown) => work() } } as Instruments;
  const occurrence = { violation: { rule: 'both-accepted' }, ...race } as Occurrence;
  const candidate = { name: kind, changes: [{ kind, lane: 0, request, call: calls[1]! } as const] };
  return new Trial(instruments, candidate, [{ occurrence, rerun }]).run(() => isKnown);
}

test.each<[string, Story]>([
  ['its case still fails', { ofCase: failedWith(undefined) }],
  ['its case fails with another known finding', { ofCase: failedWith(undefined), isKnown: true }],
  ['its case is not reached', { ofCase: null }],
  ['the new lock deadlocks', { ofNewHold: failedWith('deadlock') }],
  ['the race begins before the changed call', { ofEarlierHold: failedWith(undefined) }],
  ['a serial run changes', { keepsReferences: false }],
  ['a lock meets a serialization failure', { ofCase: failedWith('serialization') }],
  ['SERIALIZABLE meets another error', { kind: 'serializable', ofCase: failedWith('duplicate') }],
])('a repair does not work where %s', async (_, story) => {
  expect(await tried(story)).toBeUndefined();
});

test.each([
  [1, true],
  [2, false],
])(
  'a lock has to stop the second request where a serial order does (%i reach the later check)',
  async (times, works) => {
    const [session, check, stock, write] = sqlCalls(
      ...['users', 'cards', 'cards where stock'].map((rest) => `select * from ${rest}`),
      'update cards set cents = ?',
    ) as [Call, Call, Call, Call];
    const request = { name: 'POST /spend', calls: [session, check, stock, write] };
    const asSecond = [session, check];
    const steps = callSteps([...asSecond, ...asSecond, ...Array(times).fill(stock), write], () => 0);
    const race = { requests: [request, request], callsAsSecond: [asSecond, asSecond] };

    expect((await tried({ race, ofCase: { ...NOTHING, steps } })) !== undefined).toBe(works);
  },
);

test.each<[string, Story, readonly string[]]>([
  ['all passes', {}, []],
  ['a further hold shows another known finding', { ofNewHold: failedWith(undefined), isKnown: true }, []],
  ['the loser has to retry', { kind: 'serializable', ofCase: failedWith('serialization') }, ['serialization']],
])('a repair works where %s', async (_, story, newErrors) => {
  expect(await tried(story)).toMatchObject({ newErrors });
});
