import { expect, test } from 'vitest';
import { failedWith, runWith } from '../testing/runs.ts';
import { summary } from './summary.ts';

test('the few log lines of a crash reach the error at the end of a traceback', () => {
  const crash = failedWith('a', { consequence: 'crash' });
  const logs = ['Traceback', 'in main', 'job()', 'in job', 'pool.get()', 'KeyError'].map((text) => ({
    type: 'log',
    node: 'web',
    text,
    isError: text === 'KeyError',
  }));
  const run = runWith({ checks: [{ ...crash, evidence: [...crash.evidence, ...logs] }] });

  expect(summary(run, { width: undefined, colors: false }).match(/(?<=log: web \| ).*/g)).toEqual([
    'in job',
    'pool.get()',
    'KeyError',
  ]);
});
