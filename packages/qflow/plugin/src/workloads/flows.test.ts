import { createRandom } from '@qflow/simulation';
import { historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { flows } from './flows.ts';

const planned = (seed: number) => {
  const next = flows({ logs: 3 }).begin(createRandom(seed));
  return Array.from({ length: 200 }, (_, sequence) => next(sequence));
};

test('starts executions, each with a mark of its own, and reads the logs that they write to', () => {
  const operations = planned(1);
  const marks = operations.flatMap(({ f, value }) => (f === 'start' ? [(value as { mark: string }).mark] : []));
  const logs = operations.flatMap(({ f, key }) => (f === 'read' ? [key] : []));

  expect(new Set(marks).size).toBe(marks.length);
  expect(marks.length / operations.length).toBeCloseTo(0.7, 1);
  expect([...new Set(logs)].sort()).toEqual(['log-1', 'log-2', 'log-3']);
});

test('the same seed plans the same, another one another', () => {
  expect(planned(1)).toEqual(planned(1));
  expect(planned(2)).not.toEqual(planned(1));
});

test('every log is read in the end, and each probe is a version of the flow', () => {
  expect(flows({ logs: 2 }).finalReads()).toMatchObject([
    { f: 'read', key: 'log-1' },
    { f: 'read', key: 'log-2' },
  ]);
  expect(flows().probe('n1-1')).toMatchObject({ f: 'create', key: 'marks', value: { version: 'n1-1' } });
});

test('flows that talk wait for as many events as each of them publishes', () => {
  const { steps } = flows({ talks: true }).probe('n1-1').value as {
    readonly steps: readonly { readonly type: string; readonly source?: string }[];
  };
  const published = steps.flatMap(({ source = '' }) => source.match(/publish-event/g) ?? []);

  expect(steps.filter(({ type }) => type === 'event-trigger').length).toBe(published.length);
  expect(published.length).toBe(3);
});

test('the warm-up waits for executions that have not ended, unless they may wait on purpose', () => {
  const history = historyAt(
    [1, said('n1', 'execution-started', { execution: 'x' })],
    [2, said('n1', 'execution-started', { execution: 'y' })],
    [3, said('n2', 'execution-ended', { execution: 'x' })],
  );

  expect(flows().warmUp!.unfinishedSinceNs!(history)).toEqual([2e6]);
  expect(flows({ talks: true }).warmUp).toEqual({});
});
