import type { CaseFinding, EndpointResult, ExperimentResult, Level } from '@qflow/core';
import { expect, test } from 'vitest';
import { html } from '../formats/html.ts';
import { failedWith, runWith } from '../testing/runs.ts';
import { summary } from './summary.ts';
import { widthOf } from './width.ts';

const endpoint: EndpointResult = { name: 'POST /cards', requests: 1, cases: 9, outcome: 'passed' };
const passed = { verdict: 'pass', checks: [], endpoints: [endpoint] } satisfies Partial<ExperimentResult>;

function said(keys: Partial<ExperimentResult>, failsFrom?: Level): string {
  const result = { ...runWith({ ...passed, ...keys }), exitCode: 0 };
  const text = summary(result, { width: 80, colors: false, failsFrom, repeatOf: (id) => `again ${id}` });
  return text.replace(/(?<=tested in\s)[^\n]*/, 'TIME');
}

const spend: Partial<CaseFinding> = {
  consequence: 'data',
  title: 'two concurrent requests of POST /cards/{id}/spend succeed, although only one may',
  tests: ['test_spend'],
  places: [
    { file: 'cards.py', line: 9, function: 'spend', source: 'left = read()', remark: 'A reads here.' },
    { file: 'cards.py', line: 12, function: 'spend', source: `write(${'x'.repeat(90)})`, remark: 'A writes here.' },
  ],
  steps: ([0, 1] as const).map((lane) => ({ lane, kind: 'request', text: 'POST /cards/1/spend' })),
  differences: [
    { subject: 'the response to B', expected: '402', found: '200' },
    {
      subject: 'db: cards',
      expected: '',
      found: '',
      brief: { expected: 'cards: cents 40', found: 'cards: cents -20' },
    },
  ],
  outcomes: [
    { name: 'one after the other', statuses: [200, 402] },
    { name: 'at the same time', statuses: [200, 200] },
  ],
};

test('a clean run has one line, and no list of the kinds that cannot run', () => {
  const leftOut = [{ what: 'bursts', why: 'a test has no server', lacks: 'a server' }];

  expect(said({ leftOut })).toBe('Passed: no findings · 1 of 1 endpoint tested in TIME\n');
});

test('a finding is told once, with its source, within the width', () => {
  const warnings = ['a', 'b'].map((name) => failedWith(name, { consequence: 'minor', group: 'g' }));
  const text = said({ verdict: 'fail', checks: [failedWith('spend', spend)], warnings });

  expect(Math.max(...text.split('\n').map(widthOf))).toBe(80);
  expect(text).toMatchInlineSnapshot(`
    "
    Wrong data  Two concurrent requests of POST /cards/{id}/spend succeed, although
                only one may

      cards.py:9 in spend
         9 │ left = read()
           │ A reads here.
        12 │ write(xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx…
           │ A writes here.

      A and B              POST /cards/1/spend
      one after the other  200, 402 · cards: cents 40
      at the same time     200, 200 · cards: cents -20

      Fix (not tried): Use an upsert.
      Test:   test_spend
      Repeat: again id-spend

    Note        POST /a doubles a row (1 more like it)

    Failed: 1 wrong data, 1 note · 1 of 1 endpoint tested in TIME
    "
  `);
});

test('an error fails, and under --fail-on wrong-data the last line does not call it a pass', () => {
  const failed = { verdict: 'fail' as const, checks: [failedWith('a', { consequence: 'crash' })] };

  expect(said(failed)).toMatch(/doubles a row\n.*Failed: 1 error/s);
  expect(said(failed, 'wrong-data')).toMatch(/\(warning\).*No wrong data: 1 error/s);
});

test('a run that passes by its baseline file calls no endpoint failed', () => {
  const accepted = [{ ...failedWith('a'), why: 'known', finding: 'id-a' }];
  const keys: Partial<ExperimentResult> = {
    accepted,
    endpoints: [{ ...endpoint, name: 'POST /a', outcome: 'failed' }],
  };

  expect(said(keys)).toBe('Passed: 1 known · 1 of 1 endpoint tested in TIME\n');
  expect(html.render(runWith({ ...passed, ...keys }))[0]!.content).toContain('1 write endpoint: 1 with known findings');
});

test('an untested endpoint ends the summary, with its cause and its fix', () => {
  const stream = {
    name: 'POST /feed',
    outcome: 'untested',
    cause: 'stream',
    why: 'it streams',
    fix: 'Skip it.',
  } as const;
  const text = said({
    verdict: 'inconclusive',
    reason: 'one is open',
    endpoints: [endpoint, { ...endpoint, ...stream }],
  });

  expect(text).toMatchInlineSnapshot(`
    "Inconclusive: no findings · 1 of 2 endpoints tested in TIME
    One is open.
    Not tested (stream):
      POST /feed: it streams
      fix: Skip it.
    "
  `);
});

test('the report of such a run has the source, and neither experiments nor a map of services', () => {
  const { content } = html.render(runWith({ ...passed, verdict: 'fail', checks: [failedWith('spend', spend)] }))[0]!;

  expect(content).toMatch(/Failed: 1 wrong data.*left = read\(\)/s);
  expect(content).not.toMatch(/<h2>(Experiments|Tested)|class="pictures"/);
});
