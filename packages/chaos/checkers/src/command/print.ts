import { describeEvidence, withPlainNumbers } from '../evidence/text.ts';
import type { CheckArguments } from './arguments.ts';
import type { FileVerdict } from './check-file.ts';

/** What is said of a file: one line, and the evidence below it when asked for. */
export function lineOf(judged: FileVerdict, { json, explain }: Pick<CheckArguments, 'json' | 'explain'>): string {
  const { file, outcome, problem, verdict, notes = [] } = judged;
  const reason = verdict === undefined || !('reason' in verdict) ? '' : withPlainNumbers(verdict.reason);
  if (json) {
    const told = {
      file,
      ...(verdict ?? { verdict: outcome, reason: problem }),
      ...(notes.length > 0 ? { notes } : {}),
    };
    return `${JSON.stringify(told)}\n`;
  }
  const noted = notes.map(({ text }) => `    note: ${text}\n`).join('');
  if (verdict === undefined) return `${file}: refused: ${problem}\n`;
  if (verdict.verdict === 'pass') return `${file}: pass\n${noted}`;
  if (verdict.verdict === 'inconclusive') {
    const decided = verdict.decided?.events ? ` (decided: the first ${verdict.decided.events} events)` : '';
    return `${file}: inconclusive: ${reason}${decided}\n${noted}`;
  }
  const evidence = explain
    ? describeEvidence(verdict.evidence)
        .map((line) => `    ${line}\n`)
        .join('')
    : '';
  return `${file}: fail: ${reason}\n${evidence}${noted}`;
}
