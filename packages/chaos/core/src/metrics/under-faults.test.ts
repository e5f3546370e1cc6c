import type { HistoryEvent } from '@qflow/checkers';
import { expect, test } from 'vitest';
import type { FaultRecord } from '../result/result.ts';
import { underFaults } from './under-faults.ts';

const fault = (description: string, injectedAtMs: number, healedAtMs: number, proved = true) =>
  ({ description, injectedAtMs, healedAtMs, proof: { proved } }) as FaultRecord;

const status = (code: number) => ({ type: 'ok', exchange: { status: code } });
const requests = [
  ['read', 0, 99, status(200)],
  ['write', 90, 101, { type: 'info', cause: 'reset' }],
  ['read', 110, 120, status(404)],
  ['read', 130, 140, status(404)],
  ['read', 150, 160, status(200)],
  ['write', 190, 350, { type: 'info', cause: 'timeout' }],
  ['read', 210, 220, status(200)],
  ['read', 510, 520, status(200)],
] as const;
const events = requests.flatMap(([f, fromMs, toMs, end], process) => [
  { process, f, type: 'invoke', time: fromMs * 1e6 },
  { process, f, time: toMs * 1e6, ...end },
]) as unknown as HistoryEvent[];

test('a request meets a verified fault if it is under way at any time of it, and counts once for all rounds', () => {
  const faults = [fault('kill db', 100, 200), fault('kill db', 300, 400), fault('pause db', 500, 600, false)];

  expect(underFaults({ events }, 0, faults)).toEqual({
    requests: 5,
    byFault: [
      {
        fault: 'kill db',
        responses: [
          { operation: 'read', response: '404', count: 2 },
          { operation: 'read', response: '200', count: 1 },
          { operation: 'write', response: 'reset', count: 1 },
          { operation: 'write', response: 'timeout', count: 1 },
        ],
      },
    ],
  });
});

test('a request that succeeded while the signal waited for its moment has met nothing', () => {
  expect(underFaults({ events }, 0, [{ ...fault('kill db', 100, 200), signalAtMs: 165 }]).requests).toBe(2);
});

test('a request after a fault has ended early has met nothing', () => {
  const lapsed: FaultRecord = { ...fault('skew n1', 100, 600), lapse: { atMs: 125, cause: 'escape' } };

  expect(underFaults({ events }, 0, [lapsed]).requests).toBe(2);
});
