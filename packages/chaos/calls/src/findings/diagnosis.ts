import type { CodePlace } from '@qflow/core';
import { breaksRead, brokenReadIn, storedDifferences, type Violation } from '../cases/violation.ts';
import { mismatchOf, pairsIn, subjectsOf } from '../instruments/effects/compare.ts';
import { listsLog, noiseIn } from '../instruments/effects/noise.ts';
import { excuseOf, reasonOf } from '../judge/excuses.ts';
import { consequenceOf, isFailure } from '../judge/levels.ts';
import { noiseOf } from '../judge/signs/noise.ts';
import { adviceToDeclare } from './declarations.ts';
import { adviceToIgnore, listOf, quoted } from './ignoring.ts';
import { isRace, type Occurrence } from './occurrence.ts';
import { phrasesOf } from './phrases.ts';
import { ruleOf } from './rules/catalogue.ts';
import type { Diagnosis } from './rules/rule.ts';
import { sentenceOf } from './wording.ts';

const TWO_PROCESSES =
  'It needs two processes, since in one the requests wait for each other. If production has only one, add under "target": singleProcess: true';

/** The words of a finding leave out the noise beside its data. Its id and its damage keep that noise, since users' files hold them. */
export function withoutNoise(occurrence: Occurrence): Occurrence {
  const { violation } = occurrence;
  const all = violation.mismatch === undefined ? [] : pairsIn(violation.mismatch);
  const data = all.filter((pair) => noiseIn(pair) === undefined && !listsLog(pair, all));
  const isAboutNoise = data.length === 0 && violation.rule !== 'both-accepted';
  if (data.length === all.length || isAboutNoise) return occurrence;
  return { ...occurrence, violation: { ...violation, mismatch: mismatchOf(data) } as Violation };
}

/**
 * The meaning of a finding: that of its rule, unless its calls and its damage tell more.
 * @param uncaught the class of an error that the application has logged with its stack
 * @param places those of its decisive calls, once they are known
 */
export function diagnose(whole: Occurrence, uncaught?: string, places: readonly CodePlace[] = []) {
  const { change } = whole.violation;
  const diagnosis = { ...diagnoseDamage(whole, uncaught, places), consequence: consequenceOf(whole.violation) };
  return change === undefined ? diagnosis : { ...diagnosis, title: `${diagnosis.title} (${change})` };
}

function diagnoseDamage(whole: Occurrence, uncaught: string | undefined, places: readonly CodePlace[]): Diagnosis {
  if (noiseOf(whole.violation) !== undefined) return ofNoise(whole);
  const occurrence = withoutNoise(whole);
  const rule = ruleOf(occurrence.violation);
  const phrases = phrasesOf(occurrence, places);
  const { sentence, ...ofCommand } = wordsOfCommand(occurrence) ?? {};
  const usual = {
    title: rule.title(phrases),
    cure: (occurrence.requests?.[0]?.lacksResponse && rule.cureOfCall) || rule.cure,
    ...rule.diagnose?.(occurrence, phrases, uncaught),
    ...ofCommand,
  };
  return isFailure(whole.violation) ? { ...usual, ...ofBrokenRead(occurrence, usual) } : usual;
}

export const summaryOf = (occurrence: Occurrence): string =>
  wordsOfCommand(occurrence)?.sentence ?? sentenceOf(withoutNoise(occurrence).violation);

/** For a note, its reason. For a failure that may be none, the line that would excuse it. */
export function hintOf(occurrence: Occurrence): string | undefined {
  const { violation } = occurrence;
  const excuse = excuseOf(violation);
  if (excuse === 'row-may-exist')
    return `Only a note, since that row of ${violation.withoutRowOf} may always exist. To fail on it, add a test without the row.`;
  if (excuse !== undefined) {
    const { because, yieldsToCompare } = reasonOf(excuse);
    const rows = excuse === 'stamp' || excuse === 'log' ? noiseAmongRows(violation) : violation.mismatch;
    const advice = yieldsToCompare && rows ? ` To fail on it, add under "target": compare: ${listOf(rows)}` : '';
    const declaration = violation.rule === 'half-done-across-systems' ? adviceToDeclare(occurrence) : undefined;
    return `Only a note, since ${because}.${advice}${declaration === undefined ? '' : ` ${declaration}`}`;
  }
  const ofRule = ruleOf(violation).hint?.(violation);
  if (violation.needsTwoProcesses) return adviceOnGuesses(occurrence) ?? TWO_PROCESSES;
  const advice = [adviceToDeclare(occurrence), adviceToIgnore(withoutNoise(occurrence))].filter(Boolean).join('. ');
  return adviceOnGuesses(occurrence) ?? ofRule ?? (advice || undefined);
}

function adviceOnGuesses({ requests = [] }: Occurrence): string | undefined {
  const names = new Set(requests.flatMap(({ name, guessedAs }) => (guessedAs === undefined ? [] : quoted(name))));
  if (names.size === 0) return undefined;
  return `The tool has guessed that this function is an entry. If all its callers hold a lock, add under "tests": skip: [${[...names].join(', ')}]`;
}

const wordsOfCommand = (occurrence: Occurrence) =>
  occurrence.subject?.scenario.entries[0].kind === 'command' && !isRace(occurrence)
    ? ruleOf(occurrence.violation).ofCommand?.(phrasesOf(occurrence))
    : undefined;

function noiseAmongRows(violation: Violation) {
  const shown = violation.rule === 'unrepeated' ? violation.failure : violation;
  const left = 'left' in shown ? pairsIn({ missing: [], extra: shown.left }) : [];
  return mismatchOf([...pairsIn(shown.mismatch!), ...left].filter((pair) => noiseIn(pair) !== undefined));
}

function ofNoise(occurrence: Occurrence): Diagnosis {
  const { race, both } = phrasesOf(occurrence);
  const occasion = isRace(occurrence) ? race : `a fault in ${race}`;
  return {
    title:
      occurrence.violation.rule === 'both-accepted'
        ? `${both} succeed, and the data is right`
        : `${occasion} leaves other entries in the change log ${subjectsOf(noiseAmongRows(occurrence.violation))}`,
    cure: `If this log has to be exact, ${isRace(occurrence) ? 'let only one request at a time make the change and its entry' : 'write it in the transaction of the change'}.`,
  };
}

function ofBrokenRead(occurrence: Occurrence, { title }: Diagnosis): Partial<Diagnosis> {
  const { violation } = occurrence;
  const read = brokenReadIn(violation);
  const rows = storedDifferences(violation);
  if (!breaksRead(violation) || violation.rule === 'no-recovery') return {};
  if (violation.rule !== 'half-done' && !violation.isRaisedByRead)
    return { title: `${title}, which breaks ${read!.name}` };
  const how = { race: '', success: 'reports success, and ', failure: 'fails halfway, and ' }[violation.effect!.after];
  return {
    title: `${phrasesOf(occurrence).race} ${how}leaves data in ${subjectsOf(mismatchOf(rows))} that breaks ${read!.name}`,
  };
}
