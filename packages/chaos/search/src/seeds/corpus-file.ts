import { mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type KeptWorld, Misuse, printCorpus, worldsOfCorpus } from '@qflow/core';
import { type RunRequest, readText, replaceFile } from '@qflow/runner';

/** The worlds that a search begins with: those of its file, or else of its target. @throws Misuse */
export async function firstWorlds(
  { corpus, target }: Pick<RunRequest, 'corpus' | 'target'>,
  workingDirectory: string,
): Promise<readonly KeptWorld[]> {
  if (corpus === false) return [];
  const text = corpus === null ? '' : textOf(corpus, workingDirectory);
  if (corpus !== null && text.trim() !== '') return worldsOfCorpus(jsonOf(text, corpus), `--corpus ${corpus}`);
  return target.corpus === undefined ? [] : worldsOfCorpus(await target.corpus(), `the corpus of ${target.name}`);
}

/** Replaces the file in one step, so that a killed process leaves it whole. @throws Misuse */
export function writeCorpus(file: string, worlds: readonly KeptWorld[], workingDirectory: string): void {
  const path = resolve(workingDirectory, file);
  try {
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, printCorpus(worlds));
  } catch (thrown) {
    throw refusal(file, `it cannot be written (${codeOf(thrown)}); name a file in a place that takes it`);
  }
}

/** Empty where there is no such file yet. */
function textOf(file: string, workingDirectory: string): string {
  try {
    return readText(file, workingDirectory);
  } catch (thrown) {
    if (thrown instanceof Misuse) throw thrown;
    if (codeOf(thrown) === 'ENOENT') return '';
    throw refusal(file, `it cannot be read (${codeOf(thrown)}); name a file, such as corpus.json`);
  }
}

function jsonOf(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw refusal(file, 'it is no JSON, or is cut off; name a corpus that explore wrote, or a new file');
  }
}

const refusal = (file: string, why: string): Misuse => new Misuse('--corpus', `--corpus ${file}: ${why}`);
const codeOf = (thrown: unknown): string | undefined => (thrown as NodeJS.ErrnoException).code;
