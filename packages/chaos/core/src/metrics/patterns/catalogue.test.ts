import type { Json } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { recordHistory } from '../../history/record.ts';
import { measured } from '../measured.ts';
import { patternsOf } from './catalogue.ts';

/** A call every 50 ms. Those from second 2 to second 5 fail, and both ends of the fault are recorded late. */
function breakerOf(killed: readonly string[], exited = 'db', value: Json = { unexpected: 'exit code 1' }) {
  const history = recordHistory();
  let nowMs = 0;
  history.startClock({ nowNs: () => nowMs * 1e6 });
  history.phase('baseline');
  nowMs = 2_000;
  history.phase('harm');
  nowMs = 2_100;
  for (const node of killed) history.faultEvent({ f: 'processes.kill', phase: 'invoked', value: { node } });
  history.nodeEvent({ node: exited, event: 'process-exited', value, honest: true, time: 2.1e9 });
  nowMs = 6_000;
  history.faultEvent({ f: 'crash', phase: 'healed', value: { nodes: killed } });
  const calls = Array.from({ length: 160 }, (_, place) => {
    const outcome = place >= 40 && place < 100 ? 'broken' : 'ok';
    return { startNs: place * 50e6, endNs: place * 50e6 + 1e6, outcome, isSetup: false, kind: 1, request: 2 };
  });
  const common = { node: 'web', honest: true, time: 8e9 };
  history.nodeEvent({ ...common, event: 'link-traffic', value: { to: 'db', protocol: 'postgres', fullAtNs: null } });
  history.nodeEvent({ ...common, event: 'link-calls', value: { to: 'db', calls } });
  const frozen = history.frozen();
  return patternsOf(frozen, measured(frozen, 0), 0, 3_000).find(({ pattern }) => pattern === 'circuit-breaker');
}

test('an outage lasts from the first failed call to the first good one', () => {
  expect(breakerOf(['db'])).toMatchObject({ under: 'down', summary: 'did not open in 60 failures over 3.0 s' });
});

test('nothing is concluded beside another fault, or of a caller that exited', () => {
  expect(breakerOf(['db', 'queue'])).toBeUndefined();
  expect(breakerOf(['db'], 'web')).toMatchObject({ state: 'not-observed', summary: 'the caller exited' });
  expect(breakerOf(['db'], 'web', { exitCode: 0 })).toMatchObject({ summary: 'the run ended early' });
});
