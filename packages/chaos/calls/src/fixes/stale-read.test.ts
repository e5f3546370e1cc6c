import { expect, test } from 'vitest';
import { NOTHING, type Rerun } from '../cases/case.ts';
import { callSteps } from '../cases/steps.ts';
import type { Violation } from '../cases/violation.ts';
import { CallNames } from '../findings/call-names.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import { adviceOnRace } from '../findings/race-advice.ts';
import { sqlCalls } from '../testing/sql-calls.ts';
import { withStaleRead } from './stale-read.ts';

const reads = ['count', 'label', 'parts', 'id'].map((column) => `select ${column} from bins`);
const calls = sqlCalls(...reads, 'update bins set parts = ?');
const request = { name: 'POST /take', calls };
const violation = { rule: 'hang', subject: 'bins', sender: 'A' } as Violation;
const steps = callSteps(calls, () => 0);
const occurrence: Occurrence = { requests: [request, request], violation, steps };

test.each([0, 2, 3])('the stale read is the earliest whose hold shows the race (no. %i)', async (earliest) => {
  const tried: number[] = [];
  const rerun = {
    hold: { held: 0, point: calls[3] },
    async attempt({ hold }) {
      tried.push(calls.indexOf(hold!.point));
      return { ...NOTHING, steps, violations: tried.at(-1)! >= earliest ? [violation] : [] };
    },
  } as Rerun;

  expect((await withStaleRead(occurrence, rerun)).staleRead?.call).toBe(calls[earliest]);
  expect(tried).toEqual([2, 1, 0].filter((place) => place >= earliest - 1));
});

test('a race that only a hold after a commit shows has no stale read', async () => {
  const own = sqlCalls(reads[0]!, 'insert into bins', reads[1]!).map((one) => ({
    ...one,
    isDurable: one.kind === 'write',
  }));
  const held = { name: 'POST /take', calls: own };
  const rerun = {
    hold: { held: 0, point: own[2] },
    attempt: async ({ hold }) => ({ ...NOTHING, violations: hold!.point === own[1] ? [violation] : [] }),
  } as Rerun;
  const found = await withStaleRead({ requests: [held, held], violation, steps: callSteps(own, () => 0) }, rerun);

  expect([found.staleRead, found.earlyCommit?.call]).toEqual([undefined, own[1]]);
  expect(adviceOnRace(found, new CallNames([]))).toContain(
    'meets the committed write of bins before this one has finished',
  );
});

test.each([true, false])(
  'a held write is an early commit only if a hold after it shows the race (%s)',
  async (shows) => {
    const own = sqlCalls('insert into bins').map((one) => ({ ...one, isDurable: true }));
    const held = { name: 'POST /take', calls: own };
    const rerun = {
      hold: { held: 0, point: own[0] },
      attempt: async () => ({ ...NOTHING, violations: shows ? [violation] : [] }),
    } as Partial<Rerun> as Rerun;
    const found = await withStaleRead({ requests: [held, held], violation, steps: callSteps(own, () => 0) }, rerun);

    expect(found.earlyCommit?.call).toBe(shows ? own[0] : undefined);
  },
);
