import { type Alarm, brokenReadIn, storedDifferences } from '../cases/violation.ts';
import { mismatchOf, pairsIn, subjectsOf } from '../instruments/effects/compare.ts';
import { listsLog, noiseIn } from '../instruments/effects/noise.ts';
import { adviceToIgnore, listOf, quoted } from './ignoring.ts';
import { isRace, type Sighting } from './occurrence.ts';
import { phrasesOf } from './phrases.ts';
import { breaksRead, isFailure, noiseOf } from './policy.ts';
import { ruleOf } from './rules/catalogue.ts';
import type { Diagnosis } from './rules/rule.ts';
import { sentenceOf } from './wording.ts';

/** The words of a finding leave out the noise beside its data. Its id and its damage keep that noise, since users' files hold them. */
export function withoutNoise(sighting: Sighting): Sighting {
  const { alarm } = sighting;
  const all = alarm.mismatch === undefined ? [] : pairsIn(alarm.mismatch);
  const data = all.filter((pair) => noiseIn(pair) === undefined && !listsLog(pair, all));
  const isAboutNoise = data.length === 0 && alarm.rule !== 'both-accepted';
  if (data.length === all.length || isAboutNoise) return sighting;
  return { ...sighting, alarm: { ...alarm, mismatch: mismatchOf(data) } as Alarm };
}

/**
 * The meaning of a finding: that of its rule, unless its calls and its damage tell more.
 * @param uncaught the class of an error that the application has logged with its stack
 */
export function diagnose(whole: Sighting, uncaught?: string): Diagnosis {
  if (noiseOf(whole.alarm) !== undefined) return ofNoise(whole);
  const sighting = withoutNoise(whole);
  const rule = ruleOf(sighting.alarm);
  const phrases = phrasesOf(sighting);
  const { sentence, ...ofCommand } = wordsOfCommand(sighting) ?? {};
  const usual = {
    consequence: rule.consequence,
    title: rule.title(phrases),
    cure: (sighting.requests?.[0]?.lacksResponse && rule.cureOfCall) || rule.cure,
    ...rule.diagnose?.(sighting, phrases, uncaught),
    ...ofCommand,
  };
  return isFailure(whole.alarm) ? { ...usual, ...ofBrokenRead(sighting, usual) } : { ...usual, consequence: 'minor' };
}

export const summaryOf = (sighting: Sighting): string =>
  wordsOfCommand(sighting)?.sentence ?? sentenceOf(withoutNoise(sighting).alarm);

/** For a note, its reason. For a failure that may be none, the line that would excuse it. */
export function excuseOf(sighting: Sighting): string | undefined {
  const { alarm } = sighting;
  if (noiseOf(alarm) !== undefined && alarm.mismatch !== undefined)
    return `Only a note, since the other data is right. To fail on it, add under "target": compare: ${listOf(noiseAmongRows(alarm))}`;
  const ofRule = ruleOf(alarm).excuse?.(alarm);
  if (!isFailure(alarm)) return ofRule;
  return adviceOnGuesses(sighting) ?? ofRule ?? adviceToIgnore(withoutNoise(sighting));
}

function adviceOnGuesses({ requests = [] }: Sighting): string | undefined {
  const names = new Set(requests.flatMap(({ name, guessedAs }) => (guessedAs === undefined ? [] : quoted(name))));
  if (names.size === 0) return undefined;
  return `The tool has guessed that this function is an entry. If all its callers hold a lock, add under "tests": skip: [${[...names].join(', ')}]`;
}

const wordsOfCommand = (sighting: Sighting) =>
  sighting.subject?.scenario.entries[0]?.isCommand && !isRace(sighting)
    ? ruleOf(sighting.alarm).ofCommand?.(phrasesOf(sighting))
    : undefined;

function noiseAmongRows(alarm: Alarm) {
  const shown = alarm.rule === 'unrepeated' ? alarm.failure : alarm;
  const left = 'left' in shown ? pairsIn({ missing: [], extra: shown.left }) : [];
  return mismatchOf([...pairsIn(shown.mismatch!), ...left].filter((pair) => noiseIn(pair) !== undefined));
}

function ofNoise(sighting: Sighting): Diagnosis {
  const { race, both } = phrasesOf(sighting);
  const occasion = isRace(sighting) ? race : `a fault in ${race}`;
  return {
    title:
      sighting.alarm.rule === 'both-accepted'
        ? `${both} succeed, and the data is right`
        : `${occasion} leaves other entries in the change log ${subjectsOf(noiseAmongRows(sighting.alarm))}`,
    consequence: 'minor',
    cure: 'If this log has to be exact, write it in the transaction of the change, and lock the row that changes.',
  };
}

function ofBrokenRead(sighting: Sighting, { title, consequence }: Diagnosis): Partial<Diagnosis> {
  const { alarm } = sighting;
  const [read, rows] = [brokenReadIn(alarm), storedDifferences(alarm)];
  if (!breaksRead(alarm) || alarm.rule === 'no-recovery') return {};
  // A double payment stays wrong data.
  if (alarm.rule !== 'half-done' && !alarm.isRaisedByRead)
    return { title: `${title}, which breaks ${read!.name}`, consequence: consequence === 'data' ? 'data' : 'crash' };
  const how = { race: '', success: 'reports success, and ', failure: 'fails halfway, and ' }[alarm.effect!.after];
  return {
    title: `${phrasesOf(sighting).race} ${how}leaves data in ${subjectsOf(mismatchOf(rows))} that breaks ${read!.name}`,
    consequence: 'crash',
  };
}
