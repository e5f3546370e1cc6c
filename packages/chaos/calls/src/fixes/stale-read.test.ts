import { expect, test } from 'vitest';
import { NOTHING, type Rerun } from '../cases/case.ts';
import { callSteps } from '../cases/steps.ts';
import type { Violation } from '../cases/violation.ts';
import type { Occurrence } from '../findings/occurrence.ts';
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
