import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { OutputEnd } from '@qflow/core';
import { tried } from '../child/unless.ts';

const tailBytes = 20_000;
const tailLines = 3;
const longestLine = 300;
/** An error without a message is only its name. */
const errorLine = /^(Uncaught )?([\w.]*(Error|Exception)\b(.*: |$)|(panic|fatal error): )/;

/** Follows log files from their present end. The returned function gives the end of the output since then. */
export function followOutput(paths: readonly string[]): () => readonly OutputEnd[] {
  const logs = [...new Set(paths)].map((file) => ({ file, fromByte: sizeOf(file) }));
  return () => logs.map(({ file, fromByte }) => ({ lines: lastLinesOf(tailOf(file, fromByte)), file }));
}

/** The last lines in one. */
export const endOfOutput = (text: string): string => lastLinesOf(text).join(' | ');

/** Stack frames are left out, and an exception before the last lines is kept. */
export function lastLinesOf(text: string): readonly string[] {
  const all = text.split('\n');
  // Indented lines do not count: Node.js prints an error's properties below it, and those may be hundreds.
  const from = all.flatMap((line, place) => (/^\S/.test(line) ? place : [])).at(-60) ?? 0;
  const lines = all.slice(from).filter((line) => !/^\s+at |^Node\.js v\d|^[\s^{}]*$/.test(line));
  const error = lines.findLastIndex((line) => errorLine.test(line));
  const after = lines.slice(error + 1).filter((line) => error < 0 || !/^\s/.test(line));
  return [...(error < 0 ? [] : [lines[error]!]), ...after.slice(-tailLines)].map((line) => shortened(line.trim()));
}

/** The ellipsis lets a later mask recognise a credential that the cut has split. */
const shortened = (line: string): string => (line.length > longestLine ? `${line.slice(0, longestLine)}…` : line);

/** The last line of a program's error output that is no hint at its help. */
export const causeIn = (errors: string): string | undefined =>
  errors
    .split('\n')
    .map((line) => line.trim())
    .findLast((line) => line !== '' && !/--help|context canceled/.test(line));

const sizeOf = (path: string): number => tried(() => statSync(path).size) ?? 0;

function tailOf(path: string, fromByte: number): string {
  const size = sizeOf(path);
  if (size <= fromByte) return '';
  const tail = Buffer.alloc(Math.min(tailBytes, size - fromByte));
  try {
    const file = openSync(path, 'r');
    readSync(file, tail, 0, tail.length, size - tail.length);
    closeSync(file);
    return tail.toString();
  } catch {
    return '';
  }
}
