import type { Consequence } from '@qflow/core';
import type { RuleName } from '../alarm.ts';
import { isRace, operationsOf, type Sighting } from './sighting.ts';
import { wrongRowsIn } from './wrong-rows.ts';

const MOST_NAMES = 3;

/** The parts of a title. Baseline files and SARIF hold titles, so no part has a value of a row or a request. */
export function phrasesOf(sighting: Sighting) {
  const { point, requests } = sighting;
  const operations = operationsOf(sighting);
  const who = operations.join(' and ') || 'a request';
  const names = wrongRowsIn(sighting).map(({ table, columns }) =>
    columns.length === 1 ? `${table}.${columns[0]}` : table,
  );
  const distinct = [...new Set(names)];
  const more = distinct.length > MOST_NAMES ? ` and ${distinct.length - MOST_NAMES} more` : '';
  const target = point?.writes[0] ?? point?.touches[0];
  const ofCall = point && `a call to ${point.dependency}${target === undefined ? '' : ` for ${target}`} fails`;
  const race = `a race of ${who}${operations.length === 1 ? ' with itself' : ''}`;
  return {
    who,
    subject: sighting.alarm.subject,
    both: operations.length === 1 ? `two concurrent requests of ${who}` : `in a race, both ${who}`,
    /** The operation alone where there is no race. */
    race: isRace(sighting) ? race : who,
    what: `${distinct.slice(0, MOST_NAMES).join(', ') || 'the item'}${more}`,
    failure:
      sighting.occasion ??
      (isRace(sighting)
        ? `${race} happens`
        : (ofCall ?? (requests ? `${who} is sent twice` : 'idle connections break'))),
  };
}

/** The usual consequence and title of each rule. */
export const titles: Readonly<
  Record<RuleName, readonly [Consequence, (phrases: ReturnType<typeof phrasesOf>) => string]>
> = {
  'stale-read': ['data', ({ who }) => `a read shows old data after ${who}`],
  'overlapping-jobs': [
    'data',
    ({ who, what }) => `two overlapping runs of the job of ${who} leave a wrong state of ${what}`,
  ],
  'foreign-read': ['data', ({ subject }) => `the read of ${subject} shows another item`],
  'stuck-timer': ['crash', ({ failure }) => `a timer stops working when ${failure}`],
  'paused-timer': ['minor', ({ failure }) => `a timer waits for its own lease when ${failure}`],
  'vanishing-item': ['data', ({ race }) => `an item vanishes for a moment in ${race}`],
  'wrong-read': ['data', ({ who, failure }) => `${who} gives a wrong answer when ${failure}`],
  incomplete: ['data', ({ who, what }) => `${who} reports success without its change of ${what}`],
  'lost-job': ['data', ({ who, what }) => `${who} reports success, and its job never writes ${what}`],
  'lost-files': ['data', ({ who }) => `${who} fails after it has removed files`],
  'half-done': ['data', ({ who, what }) => `${who} fails halfway, and leaves its change of ${what} unfinished`],
  'refused-but-done': ['data', ({ who }) => `${who} is refused, and takes effect anyway`],
  doubled: ['data', ({ who, what }) => `${who} takes effect twice on ${what}`],
  'stuck-retry': ['data', ({ who, what }) => `a retry of ${who} never finishes its work on ${what}`],
  invariant: ['data', ({ race }) => `the invariant breaks in ${race}`],
  'both-accepted': ['data', ({ both }) => `${both} succeed, although only one may`],
  'deleted-twice': ['minor', ({ both }) => `${both} succeed, and the data is right`],
  'both-won': ['data', ({ race }) => `${race} tells both clients that they were first`],
  'no-serial-order': ['data', ({ race, what }) => `${race} leaves a wrong state of ${what}`],
  crash: ['crash', ({ failure }) => `a process exits when ${failure}`],
  hang: ['crash', ({ who, failure }) => `${who} never responds when ${failure}`],
  'no-recovery': ['crash', ({ failure }) => `requests keep failing after ${failure}`],
  'gave-up': ['crash', () => 'the application gives up when a starting dependency refuses its login'],
  'broken-start': ['crash', ({ failure }) => `a first start cannot resume when ${failure}`],
  'racing-starts': ['crash', () => 'two instances cannot make their first start at once'],
  'failed-first-use': ['crash', ({ race }) => `${race} fails a request over its set-up`],
  'open-transaction': ['leftover', ({ who }) => `${who} leaves a transaction open`],
  'held-lock': ['leftover', ({ who }) => `${who} never releases a lock`],
  'endless-key': ['leftover', ({ who }) => `${who} leaves a key without its expiry`],
  'error-in-race': ['minor', ({ race }) => `${race} ends in a server error`],
  'single-use-command': ['minor', () => 'a command of "before" cannot run twice'],
  'half-done-across-systems': [
    'minor',
    ({ who, what }) => `${who} fails between two steps, and leaves its change of ${what} unfinished`,
  ],
  'lost-message': ['minor', ({ who, what }) => `${who} reports success without its call of ${what}`],
  'repeated-message': ['minor', ({ who, what }) => `${who} calls ${what} twice`],
  'late-job': ['minor', ({ race }) => `a job sees the other request in ${race}`],
  'minor-difference': ['minor', ({ race, what }) => `${race} leaves a small difference in ${what}`],
  'response-in-race': ['minor', ({ race }) => `${race} gives responses that no serial order gives`],
  'blocked-retry': ['minor', ({ who }) => `a retry of ${who} is turned away`],
  'misleading-response': ['minor', ({ failure }) => `a response misleads its client when ${failure}`],
  'failed-job': ['minor', ({ who }) => `the job of ${who} ends as failed, and leaves a part of its work`],
  'possible-redelivery': ['minor', ({ who, what }) => `a second delivery to ${who} would change ${what} again`],
  redelivery: ['data', ({ who, what }) => `a second delivery to ${who} changes ${what} again`],
  'event-order': ['minor', ({ who, what }) => `the order of two events for ${who} decides on ${what}`],
  'torn-read': ['data', ({ subject }) => `${subject} computes a number from two snapshots`],
  'mixed-read': ['minor', ({ subject }) => `${subject} mixes an old and a new state`],
  'pool-deadlock': ['crash', ({ who, subject }) => `a burst of ${who} deadlocks the pool of ${subject}`],
  'stalled-work': ['minor', ({ subject }) => `other work stalls while ${subject} does not answer`],
  'repeated-run': ['minor', ({ who, what }) => `a second run of ${who} calls ${what} again`],
  'repaired-by-command': ['minor', ({ race, what }) => `${race} leaves a wrong state of ${what} until a command runs`],
  unrepeated: ['minor', ({ race }) => `${race} failed once, and not again`],
};
