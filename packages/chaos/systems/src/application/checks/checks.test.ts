import type { Checker } from '@qflow/checkers';
import { recordHistory } from '@qflow/core';
import { expect, test } from 'vitest';
import { DRAINING } from '../signals.ts';
import { drains } from './drains.ts';
import { without } from './without.ts';

/** A word is a step: `send`, then a status, `reset` or `refused`; `term`; `proved` and `healed`; `starved`. */
function verdictOf(check: Checker, steps: string): string {
  const history = recordHistory();
  let [time, process] = [0, 0];
  history.startClock({ nowNs: () => time });
  for (const step of steps.trim().split(' ')) {
    const event = { node: 'server', honest: true, time: ++time };
    if (step === 'send') process += 1;
    const read = { process, f: 'read', key: check.name === 'drains' ? `k${process}` : 'k', value: null };
    if (step === 'send') history.operation({ ...read, type: 'invoke' });
    else if (step === 'proved' || step === 'healed') history.faultEvent({ f: 'crash', phase: step, value: null });
    else if (step === 'starved') history.nodeEvent({ ...event, event: 'settled', value: { starvation: 'busy' } });
    else if (step === 'term') {
      history.nodeEvent({ ...event, event: DRAINING, value: read.key });
      history.faultEvent({ f: 'processes.terminate', phase: 'invoked', value: null });
    } else history.operation({ ...read, ...completionOf(step) });
  }
  return check.check(history.frozen()).verdict;
}

function completionOf(response: string) {
  const status = Number(response);
  const exchange = { request: 'GET /', response, ...(status ? { status } : { isSent: response !== 'refused' }) };
  return { type: status < 500 ? 'ok' : 'fail', value: status === 200 ? 'v' : null, exchange } as const;
}

test.each([
  ['send term 200 send term 503', 'pass'],
  ['send term 200 send reset send reset', 'pass'],
  ['send term reset send term reset', 'fail'],
  ['send term reset send term 200', 'inconclusive'],
  ['send 200 term send 200 term', 'inconclusive'],
  ['send term refused send term refused', 'inconclusive'],
])('drains: %s is a %s', (steps, verdict) => {
  expect(verdictOf(drains(), steps)).toBe(verdict);
});

test.each([
  ['send 500 proved send 200 healed send 500', 'pass'],
  [`proved send 500 ${'send 200 '.repeat(19)}healed`, 'pass'],
  [`proved send 500 ${'send 200 '.repeat(18)}healed`, 'fail'],
  ['proved send 404 healed send 200', 'pass'],
  ['send 200 proved send 404 healed', 'fail'],
  ['proved send reset healed proved send 200 healed starved', 'inconclusive'],
  ['proved send reset healed proved send reset healed starved', 'fail'],
  ['proved healed', 'inconclusive'],
])('without: case %#', (steps, verdict) => {
  expect(verdictOf(without('cache', ['read']), steps)).toBe(verdict);
});
