import { expect, test } from 'vitest';
import type { Call } from '../../instruments/trace/call.ts';
import { Polling } from './polling.ts';

const writeAt = (ms: number, isOfJob = true) => ({ kind: 'write', isDurable: true, isOfJob, endNs: ms * 1e6 }) as Call;

function afterWrite(): Polling {
  const polling = new Polling(10_000);
  polling.afterWrite(7, 100, 110);
  return polling;
}

test('the longest silence before a write of the job counts, within the time for repairs', () => {
  const polling = afterWrite();
  polling.beforeRead([100, 900, 1_000, 60_000].map((ms) => writeAt(ms)));

  expect([...polling.silencesMs]).toEqual([[7, 800]]);
});

test('a write during a repeated poll is that of the job, and one during a first read is its own', () => {
  const polling = afterWrite();
  polling.callsOfRead('/jobs/1', []);

  expect(polling.callsOfRead('/links/1', [writeAt(300, false)])).toMatchObject([{ isOfJob: false }]);
  expect(polling.callsOfRead('/jobs/1', [writeAt(600, false)])).toMatchObject([{ isOfJob: true }]);
  expect([...polling.silencesMs]).toEqual([[7, 500]]);
});
