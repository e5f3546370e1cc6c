import type { Consequence } from '@qflow/core';
import { linesIn, mismatchOf, subjectsOf } from '../../effects/compare.ts';
import { isSent } from '../../effects/roles.ts';
import { brief } from '../../trace/point.ts';
import { type Alarm, brokenReadIn, isStuckJob, shownByReads, storedDifferences } from '../alarm.ts';
import { onlyWarns, rules } from '../rules.ts';
import { cureOfFault, cureOfRace } from './cures.ts';
import { statesIn } from './identity.ts';
import { diagnoseCommand } from './of-commands.ts';
import { deadlockIn, isRace, type Sighting } from './sighting.ts';
import { phrasesOf, titles } from './titles.ts';
import { isDoubled, isLaggingCount, isLostUpdate, isOrphaned, lastWriter, wrongRowsIn } from './wrong-rows.ts';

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
  const usual = {
    consequence,
    title: titleOf(phrasesOf(sighting)),
    cure: rules[rule].cure,
    ...cureOfFault(sighting),
    ...particular(sighting, uncaught),
    ...diagnoseCommand(sighting),
  };
  return { ...usual, ...ofBrokenRead(sighting, usual) };
}

function particular(sighting: Sighting, uncaught: string | undefined): Partial<Diagnosis> {
  const { alarm } = sighting;
  const { who, race, both, what } = phrasesOf(sighting);
  if (alarm.rule === 'error-in-race') return ofServerError(sighting, uncaught);
  if (onlyWarns(alarm.rule)) return {};
  if (alarm.rule === 'lost-job') return ofLostJob(sighting);
  if (['no-serial-order', 'incomplete', 'half-done'].includes(alarm.rule) && isLaggingCount(sighting))
    return {
      title: `the count ${what} lags behind its rows after ${alarm.rule === 'no-serial-order' ? race : `${alarm.rule === 'half-done' ? 'a failed' : 'an ignored error in'} ${who}`}`,
      consequence: 'leftover',
      cure: 'The next request counts anew. For an exact count, change it by one in the transaction that changes the rows.',
    };
  if (alarm.rule === 'no-serial-order') return { ...ofRaceDamage(sighting), ...cureOfRace(sighting) };
  if (alarm.rule === 'both-won' && alarm.isDataRight)
    return { title: `${titles[alarm.rule][1](phrasesOf(sighting))}, and the data is right`, consequence: 'other' };
  if (alarm.rule === 'both-accepted' && alarm.isDataRight)
    return {
      title: `${both} succeed, and the data is right`,
      consequence: 'other',
      cure: 'If a success grants something, such as an admission, put the condition into the write, and respond by the number of rows affected.',
    };
  if (alarm.rule === 'both-accepted') return { ...ofSecondSuccess(sighting, alarm), ...cureOfRace(sighting) };
  if (alarm.rule === 'stale-read' && shownByReads(alarm).length > 0)
    return {
      title: `${race} leaves a wrong state of ${subjectsOf(mismatchOf(shownByReads(alarm)))}, which a read shows`,
      cure: rules[isRace(sighting) ? 'no-serial-order' : 'half-done'].cure,
    };
  const isStray =
    alarm.rule === 'half-done' &&
    alarm.left.length > 0 &&
    alarm.left.every(({ fact }) => fact.kind === 'added' && !isSent(fact));
  // A row whose counterpart is the change of another row, such as an order without its debit, is more than a leftover.
  return isStray && wrongRowsIn(sighting).every(({ kind }) => kind === 'missing') ? { consequence: 'leftover' } : {};
}

function ofBrokenRead(sighting: Sighting, { title, consequence }: Diagnosis): Partial<Diagnosis> {
  const { alarm } = sighting;
  const [read, rows] = [brokenReadIn(alarm), storedDifferences(alarm)];
  if (read === undefined || rows.length === 0 || alarm.rule === 'no-recovery') return {};
  // A double payment stays wrong data.
  if (alarm.rule !== 'half-done' && alarm.formerly === undefined)
    return { title: `${title}, which breaks ${read.name}`, consequence: consequence === 'data' ? 'data' : 'crash' };
  const how = { race: '', success: 'reports success, and ', failure: 'fails halfway, and ' }[alarm.effect!.after];
  return {
    title: `${phrasesOf(sighting).race} ${how}leaves data in ${subjectsOf(mismatchOf(rows))} that breaks ${read.name}`,
    consequence: 'crash',
  };
}

function ofLostJob(sighting: Sighting): Partial<Diagnosis> {
  const { who, what } = phrasesOf(sighting);
  const states = statesIn(sighting).map(([field, state]) => `; ${field} stays "${state}"`);
  if (isStuckJob(sighting.alarm) && sighting.point?.isOfJob)
    return {
      title: `${who} reports success, and its job gets stuck${states.join('')}`,
      cure: 'Keep the job in a queue that delivers it again, or let a sweep end it as failed. If that comes later, state promises.within, or name the sweep under "commands".',
    };
  const how = sighting.point?.isOfJob ? 'its job never writes' : 'loses the job that writes';
  return { title: `${who} reports success, and ${how} ${what}${states.join('')}` };
}

function ofSecondSuccess(sighting: Sighting, { lost, mismatch }: Alarm<'both-accepted'>): Partial<Diagnosis> {
  const [phrases, rows] = [phrasesOf(sighting), wrongRowsIn(sighting)];
  const title = titles['both-accepted'][1](phrases);
  if (lost.length > 0) return { title: `${title}, and lose a write of ${lost[0]!.subject}` };
  // Only a time may have changed, or a store that is not read. So the data is not known to be wrong.
  if (rows.length === 0) return linesIn(mismatch).length === 0 ? { consequence: 'other' } : {};
  const end = rows.every(({ kind }) => kind === 'extra')
    ? `write ${phrases.what} once too often`
    : `leave a wrong state of ${phrases.what}`;
  return { title: `${title}, and ${end}` };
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
  const damage = wrongRowsIn(sighting);
  if (isLostUpdate(damage)) return { title: `${lastWriter(sighting)} loses a concurrent update of ${what}` };
  if (isOrphaned(sighting)) return { title: `${race} leaves an orphan in ${what}`, consequence: 'leftover' };
  if (isDoubled(sighting)) return { title: `${lastWriter(sighting)} inserts a duplicate into ${what} in a race` };
  const kinds = [...new Set(damage.map(({ kind }) => kind))].join();
  if (kinds === 'extra') return { title: `${race} writes ${what} once too often` };
  return kinds === 'missing' ? { title: `${race} loses a row of ${what}` } : {};
}
