import type { RuleName } from '../alarm.ts';
import { isRace, type Sighting } from './sighting.ts';
import { phrasesOf } from './titles.ts';

type Words = (phrases: ReturnType<typeof phrasesOf>) => { sentence: string; title?: string; cure?: string };

/** For the rules whose usual words speak of responses and retries. */
const words: Partial<Record<RuleName, Words>> = {
  'stuck-retry': ({ who, what, subject }) => ({
    sentence: `no later run finishes the work on ${subject}`,
    title: `${who} never finishes its work on ${what} after a fault`,
    cure: 'Mark a row as done only after its work, and let claims and locks expire. If they do, shorten that time for the test, and state promises.within.',
  }),
  'blocked-retry': ({ who, subject }) => ({
    sentence: `the next runs leave the work on ${subject} undone, while a lock or a date of that run has not expired`,
    title: `${who} puts its work off after a fault`,
    cure: 'To test the run after that time, shorten it, and state promises.within.',
  }),
  'lost-message': ({ who, what, subject }) => ({
    sentence: `the work counts as done, and no later run calls ${subject}`,
    title: `${who} loses its call of ${what} after a fault`,
    cure: 'If a repeat does less harm than a loss, mark the row only after the call.',
  }),
  doubled: ({ subject }) => ({ sentence: `with the next run, the command takes effect twice on ${subject}` }),
  'repeated-message': ({ subject }) => ({ sentence: `with the next run, ${subject} is called twice` }),
  hang: ({ who, failure }) => ({
    sentence: 'this run or the next does not end',
    title: `${who} never ends when ${failure}`,
    cure: 'Close all connections after an error too, and give each call a timeout.',
  }),
};

const wordsOf = (sighting: Sighting) =>
  sighting.subject?.scenario.entries[0]?.isCommand && !isRace(sighting)
    ? words[sighting.alarm.rule]?.(phrasesOf(sighting))
    : undefined;

export const sentenceOfCommand = (sighting: Sighting): string | undefined => wordsOf(sighting)?.sentence;

export function diagnoseCommand(sighting: Sighting): { title?: string; cure?: string } {
  const { sentence, ...diagnosis } = wordsOf(sighting) ?? {};
  return diagnosis;
}
