import { expect, test } from 'vitest';
import { selectorsOf } from './promql-selectors.ts';

test.each([
  ['vector(1e3) + 0x1f - Inf', []],
  ['sum(rate(errors{code=~"5.{2}"}[5m])) / sum (rate(orders[5m] offset 1h))', ['errors{code=~"5.{2}"}', 'orders']],
  ['histogram_quantile(0.99, sum by (le, job) (rate(job:latency_bucket[1m])))', ['job:latency_bucket']],
  ['max(bytes) without (pod) > bool on(job) group_left info # or down', ['bytes', 'info']],
  ['max_over_time(label_replace({"a.b"}, "or", `up`, \'x\', "")[5m:10s] @ end())', ['{"a.b"}']],
])('%s', (query, selectors) => {
  expect(selectorsOf(query)).toEqual({ selectors, allowsAbsence: false });
});

test('"or" provides for absent series', () => {
  expect(selectorsOf('sum(errors) OR vector(0)')).toEqual({ selectors: ['errors'], allowsAbsence: true });
});
