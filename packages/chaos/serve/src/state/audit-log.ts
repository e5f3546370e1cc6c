import {
  appendFileSync,
  closeSync,
  createReadStream,
  existsSync,
  fstatSync,
  fsyncSync,
  openSync,
  readSync,
} from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { verdictSchema } from '@qflow/core';
import * as z from 'zod';

/** The retention deletes the folder of this name, so a damaged log must not name another path. */
const run = z.string().regex(/^\d{8}-\d{6}-[0-9a-f]{6}$/);
const text = z.string();

const changeSchema = z.discriminatedUnion('event', [
  z.object({ event: z.enum(['server-started', 'server-stopped', 'resumed']) }),
  z.object({ event: z.literal('halted'), reason: text }),
  z.object({
    event: z.literal('run-queued'),
    run,
    experiments: z.array(text),
    schedule: text.optional(),
    dueAt: z.iso.datetime().optional(),
  }),
  z.object({ event: z.enum(['run-started', 'run-aborted', 'run-deleted']), run }),
  z.object({
    event: z.literal('run-finished'),
    run,
    verdict: verdictSchema,
    reason: text,
    exitCode: z.number().nullable(),
  }),
  z.object({ event: z.literal('schedule-paused'), schedule: text, reason: text, run: run.optional() }),
  z.object({ event: z.enum(['schedule-skipped', 'alert-failed']), schedule: text, reason: text }),
  z.object({ event: z.enum(['schedule-resumed', 'alert-sent']), schedule: text }),
]);
const stampSchema = z.object({ at: z.iso.datetime(), by: text });

export type Change = z.infer<typeof changeSchema>;
export type Entry = z.infer<typeof stampSchema> & Change;

/** The actors that are no client of the API. */
export const actors = { server: 'server', commandLine: 'command line' } as const;

const pathIn = (results: string): string => join(results, 'audit.jsonl');

/** Skips a line that a crash has torn, with a warning. */
export async function* readAuditLog(results: string, warn: (line: string) => void): AsyncGenerator<Entry> {
  const path = pathIn(results);
  if (!existsSync(path)) return;
  let number = 0;
  for await (const line of createInterface(createReadStream(path))) {
    number += 1;
    try {
      const found: unknown = JSON.parse(line);
      yield { ...stampSchema.parse(found), ...changeSchema.parse(found) };
    } catch {
      warn(`${path}:${number} is damaged, and is skipped`);
    }
  }
}

/** Returns once the entry is on disk. */
export function appendToAuditLog(results: string, entry: Entry): void {
  const file = openSync(pathIn(results), 'a+', 0o600);
  try {
    const last = Buffer.from('\n');
    readSync(file, last, 0, 1, Math.max(0, fstatSync(file).size - 1));
    // A torn line must not take this one with it.
    appendFileSync(file, `${last.toString() === '\n' ? '' : '\n'}${JSON.stringify(entry)}\n`);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** One line for people, without the time. */
export function describeEntry(entry: Entry): string {
  const subject = entry.event.startsWith('run-') && 'run' in entry ? entry.run : 'schedule' in entry && entry.schedule;
  const action = entry.event.replace('-', subject ? ` ${subject} ` : ' ');
  return [
    entry.by === actors.server ? action : `${action} by ${entry.by}`,
    ...('experiments' in entry ? [entry.experiments.join(', ')] : []),
    ...('verdict' in entry ? [entry.verdict] : []),
    ...('reason' in entry ? [entry.reason.replace(/\s+/g, ' ')] : []),
  ].join(': ');
}
