import { expect, test } from 'vitest';
import { runWith } from '../testing/runs.ts';
import { timeline } from './timeline.ts';

const phases = [{ phase: 'harm', startedAtMs: 0, endedAtMs: 10_000 }];
const detail = runWith({ phases, series: [] }).nodeFailure.details[0]!;

test('the timeline draws the outages and the recoveries at their times, with a legend', () => {
  const outages = [{ fromMs: 1_000, toMs: 4_000, isOver: true }];
  const recoveries = [{ fromMs: 3_000, toMs: 4_000, isOver: true }];

  const { text } = timeline({ ...detail, outages, recoveries });

  expect(text).toMatch(/"interval outage"><title>outage from 1 s: 3 s<\/title><rect x="10%" y="\d+" width="30%"/);
  expect(text).toMatch(/"interval recovery">.*<rect x="30%" y="\d+" width="10%"/);
  expect(text).toMatch(/outage, longest 3 s.*recovery after the removal of a fault, longest 1 s/);
  expect(text).not.toContain('dashed');
});

test('an interval that had not ended is dashed, and its length is a lower bound', () => {
  const { text } = timeline({ ...detail, recoveries: [{ fromMs: 2_000, toMs: 10_000, isOver: false }] });

  expect(text).toMatch(/"interval recovery open".*longest &gt; 8 s.*dashed: it had not ended/s);
});

test('a result without them has neither their lanes nor their legend', () => {
  expect(timeline(detail).text).not.toMatch(/outage|recovery|keys/);
});
