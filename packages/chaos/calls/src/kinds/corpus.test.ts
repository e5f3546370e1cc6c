import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { excuseOf } from '../judge/excuses.ts';
import { judge } from '../judge/judge.ts';
import { consequenceOf, isFailure, onlyWarns } from '../judge/levels.ts';
import type { CaseRecord } from '../judge/record.ts';
import { CORPUS, otherRecords, twinsInCorpus } from '../testing/corpus.ts';
import { namesIn, renamed } from '../testing/renaming.ts';
import { kinds, kindsOfStart } from './catalogue.ts';
import { kindsOfCommands } from './commands.ts';

const twins = twinsInCorpus();
const others = otherRecords();
const records = [...[...twins.values()].flatMap(({ bug, twin }) => [...bug, ...twin]), ...others];

const fails = (record: CaseRecord): boolean => judge(record).some(isFailure);

function verdictOf(record: CaseRecord): string {
  const violations = judge(record).map(
    (one) => `${one.rule} of ${one.subject}: ${[consequenceOf(one), excuseOf(one)].filter(Boolean).join(', ')}`,
  );
  return `  ${record.of}: ${violations.join('; ') || 'holds'}`;
}

test('the corpus has every kind of case', () => {
  const all = new Set([...kinds, ...kindsOfStart, ...kindsOfCommands].map(({ name }) => name));

  expect([...twins.keys()].sort()).toEqual([...all].sort());
});

test.each([...twins])('%s finds its bug, and nothing in the twin', (_, { bug, twin }) => {
  expect(bug.flatMap(judge)).not.toEqual([]);
  expect(twin.flatMap(judge)).toEqual([]);
});

test('the verdicts are those in verdicts.txt', async () => {
  const lines = [...twins].flatMap(([kind, { source, bug, twin }]) => [
    `${kind}, on ${source}`,
    ...bug.map(verdictOf),
    `${kind}, on its twin`,
    ...(twin.length > 0 ? twin.map(verdictOf) : ['  it has no such case']),
  ]);

  await expect([...lines, 'other records', ...others.map(verdictOf), ''].join('\n')).toMatchFileSnapshot(
    join(CORPUS, 'verdicts.txt'),
  );
});

test('each rule that only warns has an excuse', () => {
  expect(records.flatMap(judge).filter((one) => onlyWarns(one) && isFailure(one))).toEqual([]);
});

/** Each of these suggests that a difference does no harm. */
const HARMLESS = [
  'audit_log sessions activities metrics cache locks attempts rate_limits requests visits sequences next_id',
  'version lease last_error claimed_by deliveries owner_id mail notifications events search quotes remove x',
].flatMap((words) => words.split(' '));

test.each(records.filter(fails).map((record, at) => [at, record.of, record] as const))(
  'no renaming turns failure %i, of the oracle %s, into a pass',
  async (_, __, record) => {
    const names = namesIn(record);
    const newNames = fc.array(fc.option(fc.constantFrom(...HARMLESS)), {
      minLength: names.length,
      maxLength: names.length,
    });

    await fc.assert(
      fc.property(newNames, (words) => {
        // A prefix of letters keeps two names apart, and leaves their words as they are.
        const prefixOf = (at: number): string =>
          at.toString(26).replace(/\d/g, (digit) => 'qrstuvwxyz'[Number(digit)]!);
        const pairs = names.map((name, at) => [name, words[at] ? `z${prefixOf(at)}_${words[at]}` : name] as const);
        return fails(renamed(record, new Map(pairs)));
      }),
      { numRuns: 100, examples: HARMLESS.map((word): [string[]] => [names.map(() => word)]) },
    );
  },
);
