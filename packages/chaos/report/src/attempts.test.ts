import { expect, test } from 'vitest';
import { summary } from './console/summary.ts';
import { formats } from './formats/catalogue.ts';
import { runWith } from './testing/runs.ts';

const starved = { environment: 'processes', verdict: 'inconclusive', reason: 'no steady state' } as const;
const passed = { verdict: 'pass', reason: 'all hold' } as const;
const first = { ...starved, ratePerSecond: 50 };
const second = { ...starved, ratePerSecond: 25 };
const simulated = runWith({
  ...passed,
  cases: undefined,
  attempts: [first, second, { ...passed, environment: 'simulation', ratePerSecond: 50 }],
});

test('the console tells each attempt, and its last line counts the results from simulation', () => {
  const lines = summary(simulated, { width: undefined, colors: false }).trimEnd().split('\n');

  expect(lines).toEqual(
    expect.arrayContaining([
      '  calls/traffic: attempt 1, at 50 requests a second: inconclusive: no steady state',
      '  calls/traffic: attempt 2, at 25 requests a second: inconclusive: no steady state',
      '  calls/traffic: attempt 3, in simulation: pass (its times are virtual, so it has no metrics)',
    ]),
  );
  expect(lines.at(-1)).toContain('with 1 result from simulation');
});

test('a verdict at a lower rate is not told as one from simulation', () => {
  const result = runWith({ ...passed, cases: undefined, attempts: [first, { ...second, ...passed }] });

  const text = summary(result, { width: undefined, colors: false });

  expect(text).toContain('with 1 result at a lower rate');
  expect(text).not.toContain('from simulation');
});

test.each(['html', 'markdown', 'junit', 'csv'])('the %s report names the attempt that gave the verdict', (name) => {
  const [file] = formats.find((format) => format.name === name)!.render(simulated, []);

  expect(file!.content).toContain('attempt 3, in simulation');
});
