import type { HalfDone } from '../../cases/violation.ts';
import { missingIn, namesOf, storedIn } from '../../instruments/effects/compare.ts';
import { withPlaceholders } from '../../instruments/effects/names.ts';
import { noiseIn } from '../../instruments/effects/noise.ts';
import { fixOfCalls, fixOfLastingKey, fixOfSeparateWrites } from '../fixes.ts';
import { type Occurrence, operationsOf, pairingOf } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { isLaggingCount } from '../wrong-rows.ts';
import { laggingCount } from './no-serial-order.ts';
import type { Diagnosis, Rule } from './rule.ts';

export const halfDone: Rule<'half-done'> = {
  check: 'all-or-nothing',
  title: ({ who, what }) => `${who} fails halfway, and leaves its change of ${what} unfinished`,
  sentence: describeHalf,
  cure: 'Make these writes in one atomic step.',
  diagnose,
  // Each gap between the commits of a path is a finding, and one transaction closes them all.
  cause(occurrence) {
    const { endpoint = operationsOf(occurrence).join(), path } = pairingOf(occurrence) ?? {};
    return `${endpoint} ${path}`;
  },
  mayHeal: true,
};

export function describeHalf({ left, mismatch, isLeftToJob }: HalfDone): string {
  const done = namesOf(left);
  const missing = missingIn(mismatch);
  const rest = missing === done ? 'it is incomplete' : `that of ${missing} is missing`;
  return `the request failed, the change of ${done} stays, and ${isLeftToJob ? 'its job never runs' : rest}`;
}

function diagnose(occurrence: Occurrence<'half-done'>, { who, what }: Phrases): Partial<Diagnosis> {
  if (isLaggingCount(occurrence)) return laggingCount(what, `a failed ${who}`);
  const { left, mismatch, payment } = occurrence.violation;
  if (payment !== undefined) return ofPayment(who, payment);
  const lacking = storedIn(mismatch.missing).map(({ fact }) => fact.subject);
  const kept = storedIn(left).filter((line) => !lacking.includes(line.fact.subject) && !noiseIn([undefined, line]));
  return {
    ...(kept.length > 0 &&
      lacking.length > 0 && {
        title: `${who} fails halfway, and keeps its change of ${withPlaceholders(namesOf(kept))} without that of ${what}`,
      }),
    ...(fixOfLastingKey(occurrence) ?? fixOfCalls(occurrence) ?? fixOfSeparateWrites(occurrence)),
  };
}

function ofPayment(who: string, { call, undoneBy }: NonNullable<HalfDone['payment']>): Partial<Diagnosis> {
  if (undoneBy !== undefined)
    return {
      title: `${who} refunds its charge with ${withPlaceholders(undoneBy)}, although its data stays`,
      cure: 'A commit without a response may have happened. Look the row up before you refund.',
    };
  return {
    title: `${who} fails after its charge ${withPlaceholders(call)}, and nothing records that charge`,
    cure: 'Commit a pending row before this call, and send its id as the idempotency key. Let a job finish or refund the rows that stay pending.',
  };
}
