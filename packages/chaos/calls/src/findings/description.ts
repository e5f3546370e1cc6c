import { type CaseFinding, joinedDamage, joinedPairings } from '@qflow/core';
import { uniq } from 'es-toolkit';
import type { Attempt } from '../cases/case.ts';
import { condensed } from '../cases/steps.ts';
import { causeOf } from '../cases/violation.ts';
import { type Entry, isRecordedWrite } from '../instruments/harness/entry.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { logDelayMsOf } from '../instruments/harness/instruments.ts';
import { isFailure } from '../judge/levels.ts';
import { groupOf } from './cause.ts';
import type { RecordedFinding } from './checks.ts';
import { damageOf } from './damage.ts';
import { decisiveCalls } from './decisive-calls.ts';
import { diagnose, hintOf, summaryOf, withoutNoise } from './diagnosis.ts';
import { idOf } from './identity.ts';
import type { Occurrence } from './occurrence.ts';
import { pairingOf } from './occurrence.ts';
import { ruleOf } from './rules/catalogue.ts';
import { differencesIn } from './wording.ts';

type Context = Pick<Instruments, 'run' | 'sandbox'>;

/** The finding of one occurrence, as the history gets it. @param attempt has just ended, and began at `time` */
export function described(
  context: Context,
  occurrence: Occurrence,
  attempt: Attempt & { readonly time: number },
): RecordedFinding {
  const { event, lanes, steps, time, statuses } = attempt;
  const { violation } = occurrence;
  const { deployment } = context.run;
  const shown = violation.rule === 'unrepeated' ? violation.failure : violation;
  const excuse = hintOf(occurrence);
  const told = withoutNoise(occurrence);
  const meaning = { ...diagnose(occurrence), ...forGate(occurrence) };
  const group = groupOf(occurrence, meaning);
  const entries: readonly Entry[] = occurrence.subject?.scenario.entries ?? [];
  const { requests = [] } = occurrence;
  const hasResponses = entries.some(({ kind }) => kind !== 'call') || requests.some((one) => !one.lacksResponse);
  const tests = uniq([...entries.filter(isRecordedWrite), ...requests].flatMap(({ test }) => test || []));
  return {
    type: 'finding',
    id: idOf(occurrence),
    ...meaning,
    ...(group && { group }),
    cause: causeOf(violation),
    cases: [],
    ...(tests.length > 0 && { tests }),
    ...(deployment && { deployment }),
    summary: `${event}: ${summaryOf(occurrence)}`,
    ...(excuse !== undefined && { excuse }),
    lanes,
    steps: condensed(
      steps,
      decisiveCalls(told).map(({ step }) => step),
    ),
    comparedWith: shown.comparedWith ?? '',
    differences: differencesIn(told.violation),
    ...(statuses && hasResponses && { outcomes: outcomesOf(statuses, shown.comparedWith) }),
    check: ruleOf(violation).check,
    time,
    until: context.run.cluster.clock.nowNs() + logDelayMsOf(context) * 1e6,
    ...(shown.rule === 'crash' && { exit: shown.exit }),
  };
}

/** The parts of a finding that `accept` and the baseline file go by. */
export function forGate(occurrence: Occurrence): Partial<CaseFinding> {
  const damage = damageOf(occurrence);
  const pairing = pairingOf(occurrence);
  return { damage, onlyWarns: !isFailure(occurrence.violation), ...(pairing && { seenIn: [{ ...pairing, damage }] }) };
}

/** The sound run that a race is compared with, and then the race. */
function outcomesOf({ found, sound }: NonNullable<Attempt['statuses']>, comparedWith: string | undefined) {
  const { name, isSerial, statuses } = sound.find((one) => one.name === comparedWith) ?? sound[0]!;
  const known = (all: typeof found) => all.filter((one) => one !== undefined);
  return [
    { name: isSerial ? 'one after the other' : name, statuses: known(statuses) },
    { name: 'at the same time', statuses: known(found) },
  ] as const;
}

/** One finding with the cases and the damage of both. */
export function joined(shown: RecordedFinding, other = shown): RecordedFinding {
  const both = [shown, other];
  const seenIn = joinedPairings(both.flatMap((one) => one.seenIn ?? []));
  return {
    ...shown,
    cases: uniq(both.flatMap(({ cases }) => cases)),
    damage: joinedDamage(both.flatMap(({ damage = [] }) => damage)),
    ...(seenIn.length > 0 && { seenIn }),
  };
}
