import { missingIn } from '../../instruments/effects/compare.ts';
import { fixOfLateCommit } from '../fixes.ts';
import type { Occurrence } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { atEach } from '../pieces.ts';
import { statesIn, traitsOfRows, traitsOfStates } from '../traits.ts';
import type { Diagnosis, Rule } from './rule.ts';

export const lostJob: Rule<'lost-job'> = {
  check: 'all-or-nothing',
  title: ({ who, what }) => `${who} reports success, and its job never writes ${what}`,
  sentence: ({ mismatch }) => `the request was acknowledged, and its job never finishes ${missingIn(mismatch)}`,
  cure: 'Store the job in the transaction of its data (an outbox), and remove it only when it is done. If a retry comes later, state promises.within.',
  diagnose,
  traits: (occurrence) => [
    ...traitsOfRows(occurrence),
    ...(occurrence.point?.isOfJob ? [] : ['by its request']),
    ...traitsOfStates(occurrence),
  ],
  damage: (occurrence) =>
    atEach(occurrence, { kind: `job lost by its ${occurrence.point?.isOfJob ? 'worker' : 'request'}` }),
  mayHeal: true,
};

function diagnose(occurrence: Occurrence<'lost-job'>, { who, what }: Phrases): Partial<Diagnosis> {
  const { violation, point } = occurrence;
  const lateCommit = fixOfLateCommit(occurrence);
  if (lateCommit !== undefined) return { title: `${who} reports success without its change of ${what}`, ...lateCommit };
  const states = statesIn(occurrence).map(([field, state]) => `; ${field} stays "${state}"`);
  if (violation.stuckAt !== undefined && point?.isOfJob)
    return {
      title: `${who} reports success, and its job gets stuck${states.join('')}`,
      cure: 'Keep the job in a queue that delivers it again, or let a sweep end it as failed. If that comes later, state promises.within, or name the sweep under "commands".',
    };
  const how = point?.isOfJob ? 'its job never writes' : 'loses the job that writes';
  return { title: `${who} reports success, and ${how} ${what}${states.join('')}` };
}
