import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { Misuse } from '@qflow/core';
import { fileWriter } from '@qflow/runner/results';
import { Knowledge, knowledgeSchema } from './knowledge.ts';

/** A file that is not there yet holds nothing. @throws Misuse */
export function readKnowledge(path: string): Knowledge {
  if (!existsSync(path)) return new Knowledge();
  try {
    return new Knowledge(knowledgeSchema.parse(JSON.parse(readFileSync(path, 'utf8'))));
  } catch {
    throw new Misuse('--corpus', `${path} is no corpus of a search on a real system; name another file with --corpus`);
  }
}

/** @throws Unwritten */
export const writeKnowledge = (path: string, knowledge: Knowledge): void =>
  fileWriter(dirname(path)).write({ name: basename(path), content: `${JSON.stringify(knowledge)}\n` });
