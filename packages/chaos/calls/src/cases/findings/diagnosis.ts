import type { Consequence } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { isSent } from '../../effects/roles.ts';
import { brief } from '../../trace/point.ts';
import { isTurn } from '../../trace/unscheduled.ts';
import { onlyWarns, rules } from '../rules.ts';
import {
  damageIn,
  isAmong,
  isDoubled,
  isLaggingCount,
  isLostUpdate,
  isOrphaned,
  lastWriter,
  writesAny,
} from './damage.ts';
import { decisiveCalls } from './decisive-calls.ts';
import { deadlockIn, type Sighting } from './sighting.ts';
import { phrasesOf, titles } from './titles.ts';

interface Diagnosis {
  readonly title: string;
  readonly consequence: Consequence;
  readonly cure: string;
}

/**
 * The meaning of a finding: that of its rule, unless its calls and its damage tell more.
 * @param uncaught the class of an error that the application has logged with its stack
 */
export function diagnose(sighting: Sighting, uncaught?: string): Diagnosis {
  const { rule } = sighting.alarm;
  const [consequence, titleOf] = titles[rule];
  return {
    consequence,
    title: titleOf(phrasesOf(sighting)),
    cure: rules[rule].cure,
    ...particular(sighting, uncaught),
  };
}

function particular(sighting: Sighting, uncaught: string | undefined): Partial<Diagnosis> {
  const { alarm } = sighting;
  const { who, race, what } = phrasesOf(sighting);
  if (alarm.rule === 'error-in-race') return ofServerError(sighting, uncaught);
  if (onlyWarns(alarm.rule)) return {};
  if (['no-serial-order', 'incomplete', 'half-done'].includes(alarm.rule) && isLaggingCount(sighting))
    return {
      title: `the count ${what} lags behind its rows after ${alarm.rule === 'no-serial-order' ? race : `${alarm.rule === 'half-done' ? 'a failed' : 'an ignored error in'} ${who}`}`,
      consequence: 'leftover',
      cure: 'The next request counts anew. For an exact count, change it by one in the transaction that changes the rows.',
    };
  if (alarm.rule === 'no-serial-order') return { ...ofRaceDamage(sighting), ...cureOfRace(sighting) };
  if (alarm.rule === 'both-accepted') return cureOfRace(sighting);
  const isStray =
    alarm.rule === 'half-done' &&
    alarm.left.length > 0 &&
    alarm.left.every(({ fact }) => fact.kind === 'added' && !isSent(fact));
  // A row whose counterpart is the change of another row, such as an order without its debit, is more than a leftover.
  return isStray && damageIn(sighting).every(({ kind }) => kind === 'missing') ? { consequence: 'leftover' } : {};
}

function ofServerError(sighting: Sighting, uncaught: string | undefined): Partial<Diagnosis> {
  const { race } = phrasesOf(sighting);
  const statements = deadlockIn(sighting).map(({ call }) => `"${brief(call!)}"`);
  if (statements.length > 0)
    return {
      title: `${race} ends in a deadlock of ${statements.join(' and ')}`,
      consequence: 'crash',
      cure: 'Take the locks in the same order in both requests, or retry the transaction after a deadlock.',
    };
  const isRefusedByStore = sighting.steps.some(({ call }) => call?.outcome === 'error');
  if (isRefusedByStore || uncaught === undefined) return {};
  return {
    title: `${race} crashes a request with an uncaught ${uncaught}`,
    consequence: 'crash',
    cure: 'The data may change between two calls. Check the result of the later call too, and respond with 404 or 409.',
  };
}

function ofRaceDamage(sighting: Sighting): Partial<Diagnosis> {
  const { race, what } = phrasesOf(sighting);
  const damage = damageIn(sighting);
  if (isLostUpdate(damage)) return { title: `${lastWriter(sighting)} loses a concurrent update of ${what}` };
  if (isOrphaned(sighting)) return { title: `${race} leaves an orphan in ${what}`, consequence: 'leftover' };
  if (isDoubled(sighting)) return { title: `${lastWriter(sighting)} inserts a duplicate into ${what} in a race` };
  const kinds = [...new Set(damage.map(({ kind }) => kind))].join();
  if (kinds === 'extra') return { title: `${race} writes ${what} once too often` };
  return kinds === 'missing' ? { title: `${race} loses a row of ${what}` } : {};
}

/** The cure of the rule locks a row, which takes SQL and a row that exists. */
function cureOfRace(sighting: Sighting): Partial<Diagnosis> {
  const { point, alarm } = sighting;
  const damage = damageIn(sighting);
  const { protocol } = decisiveCalls(sighting)[0]?.call ?? point ?? {};
  const traits = protocol && traitsOf(protocol);
  if (protocol && isTurn({ protocol }))
    return { cure: 'Check and write in one step: an atomic command, a compare-and-set, or a lock around both.' };
  if (traits?.usuallyCaches)
    return {
      cure: 'Check and write in one step: one command such as INCRBY or SET NX, a script, or WATCH with MULTI.',
    };
  if (traits?.effect === 'sends')
    return { cure: 'Claim the work with a conditional write before this call, or send an idempotency key with it.' };
  if (isOrphaned(sighting))
    return {
      cure: traits?.storesDocuments
        ? 'Write to the parent in the transaction that adds its child, so that the two requests conflict.'
        : 'Add a foreign key, so that the database refuses or deletes a row whose parent is gone.',
    };
  if (sighting.steps.some(({ call }) => call?.isOfJob && writesAny(call, damage)) && !isDoubled(sighting))
    return {
      cure: 'A job and a request may both change this row. Put the expected state into the condition of each write, and act on the number of rows affected.',
    };
  const isOfNewRows = damage.length > 0 && damage.every(({ kind }) => kind === 'extra' || kind === 'wrong');
  const hasFoundNothing = sighting.steps.some(
    ({ call }) =>
      call?.kind === 'read' &&
      call.isEmpty &&
      damage.some(({ kind, table }) => kind === 'extra' && isAmong(table, call.touches)),
  );
  if (traits?.storesDocuments)
    return {
      cure:
        isOfNewRows || hasFoundNothing
          ? 'Neither request sees the new document of the other. Add a unique index, and handle its conflict.'
          : 'Change the document in one update, as with $inc, or put its old value into the filter and act on matchedCount.',
    };
  if (!isOfNewRows && !hasFoundNothing) return {};
  return {
    cure: `Neither request sees the new row of the other. Add a unique constraint and ${alarm.rule === 'both-accepted' ? 'refuse on' : 'handle'} its conflict, or use SERIALIZABLE.`,
  };
}
