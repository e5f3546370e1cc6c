import type { CaseFinding } from './case.ts';

const word = String.raw`(?:'[^']*'|\\.|[^\s'\\])+`;
/** The command of the tests follows the flags, and may have the same words. */
const parts = new RegExp(String.raw`^(${word}(?: +${word})*?)( --case [\w-]+(?: --test ${word})*)?( -- .*)?$`, 's');

/** The words of a replay, as a shell reads them. */
export const wordsOfReplay = (replay: string): string[] =>
  Array.from(replay.matchAll(new RegExp(word, 'gs')), ([written]) => written.replace(/'([^']*)'|\\(.)/gs, '$1$2'));

export const namesCase = (replay: string): boolean => parts.exec(replay)?.[2] !== undefined;

const flagsFor = (flag: string, values: readonly string[] = []): string =>
  values.map((value) => ` ${flag} '${value.replaceAll("'", "'\\''")}'`).join('');

function withFlags(replay: string, flags: string): string {
  const [, head = replay, , command = ''] = parts.exec(replay) ?? [];
  return `${head}${flags}${command}`;
}

/** The command of a replay for the first case of this finding, or else for all cases. */
export function replayOf(replay: string, finding?: Pick<CaseFinding, 'cases' | 'tests'>): string {
  const ofCase = finding?.cases[0] === undefined ? '' : ` --case ${finding.cases[0]}`;
  return withFlags(replay, ofCase + flagsFor('--test', finding?.tests));
}

/** The command of a replay for all cases of these endpoints in these tests. An empty list stands for all. */
export const replayOfEndpoints = (replay: string, endpoints: readonly string[], tests: readonly string[]): string =>
  withFlags(replay, flagsFor('--endpoint', endpoints) + flagsFor('--test', tests));
