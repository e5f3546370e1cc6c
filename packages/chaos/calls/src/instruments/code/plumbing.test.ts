import { expect, test } from 'vitest';
import { isInBranchForTests, isRelay, spellsSql } from './plumbing.ts';

const linesInBranch = (source: string): readonly string[] =>
  source
    .split('\n')
    .flatMap((text, at, all) => (/\brun\w+/.test(text) && isInBranchForTests(all, at + 1) ? /run\w+/.exec(text)! : []));

test('only the branch that tests alone take counts as one for tests', () => {
  const source = `
async function add(job) {
  if (process.env.NODE_ENV === 'test') {
    for (const step of job)
      await runInline(step);
  } else {
    await runQueued(job);
  }
  if (process.env.NODE_ENV !== 'test') runInProduction();
  if (process.env.NODE_ENV === 'test' || job.isUrgent) runUrgent();
  if (env.isTest) return runAtOnce();
  runAlways();
}

def add(job):
    if settings.TESTING:
        runEager(job)
    if not settings.TESTING:
        runLater(job)
`;

  expect(linesInBranch(source)).toEqual(['runInline', 'runAtOnce', 'runEager']);
});

test.each([
  ['return super().before_flush(session, context, instances)', true],
  ['return super.save<T>(options);', true],
  ['order.save()', false],
])('whether "%s" only passes a call on', (text, expected) => {
  expect(isRelay(text)).toBe(expected);
});

test.each([
  ['conn.execute(sa.text(query), values)', true],
  ['db.query("select cents from cards where id = $1")', true],
  ['session.execute(select(Card).where(text("cents > 0")))', false],
])('%s spells SQL: %s', (source, isSql) => {
  expect(spellsSql(source)).toBe(isSql);
});
