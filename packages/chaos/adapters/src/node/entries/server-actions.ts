import { readFileSync } from 'node:fs';
import { quietly } from '../../quietly.ts';

// React lets any client call the functions that a file with "use server" exports. So they are entries, and no guesses.

/** A comment, or a directive such as `'use strict'`. Only these may precede another directive. */
const OF_PROLOGUE = /\s*(?:(?:#!|\/\/).*|\/\*[\s\S]*?\*\/|(["'])(.*?)\1\s*;?)/gy;

export const beginsWithUseServer = (source: string): boolean =>
  Array.from(source.matchAll(OF_PROLOGUE)).some(([, , directive]) => directive === 'use server');

const files = new Map<string, boolean>();

/** Reads the file itself, since a compiler may drop the directive. */
export function hasServerActions(file: string): boolean {
  if (!files.has(file)) files.set(file, quietly(() => beginsWithUseServer(readFileSync(file, 'utf8'))) === true);
  return files.get(file)!;
}
