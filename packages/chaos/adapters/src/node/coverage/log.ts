import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import type { CoverageLine } from '../../contract.ts';
import { type Answer, answersFolderOf, FIELDS, type Field, stateFileOf } from '../../coverage-state.ts';
import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';
import { settings } from '../tool/settings.ts';

const { logFile, service } = settings.coverage!;
const { O_CREAT, O_RDONLY, O_WRONLY } = files.constants;
const { pid } = process;

files.mkdirSync(answersFolderOf(logFile), { recursive: true });
const log = files.openSync(logFile, 'a');
const stateFile = files.openSync(stateFileOf(logFile), O_RDONLY | O_CREAT);
const state = new Uint32Array(Object.keys(FIELDS).length);

const answerFileOf = (thread: number) => join(answersFolderOf(logFile), `${pid}-${thread}`);

/** A single write keeps the lines of several processes apart. */
export function append(lines: readonly CoverageLine[]): void {
  if (lines.length > 0) files.writeSync(log, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
}

export function stateOf(field: Field): number {
  files.readSync(stateFile, state, 0, state.byteLength, 0);
  return state[FIELDS[field]]!;
}

export function writeAnswer(asked: number): void {
  // The number only grows, and ext4 would write a truncated file to the disk at once.
  const descriptor = files.openSync(answerFileOf(threadId), O_WRONLY | O_CREAT);
  try {
    files.writeSync(descriptor, JSON.stringify({ service, asked } satisfies Answer));
  } finally {
    files.closeSync(descriptor);
  }
}

export const removeAnswer = (thread = threadId): void => quietly(() => files.unlinkSync(answerFileOf(thread)));
