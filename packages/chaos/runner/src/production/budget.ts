import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Production } from '@qflow/core';
import * as z from 'zod';
import { fileWriter } from '../results/run-directory.ts';

const WEEK_MS = 7 * 24 * 3_600_000;
/** Nothing reads the signals between the death of a run and the removal of its fault, so that time counts as bad. */
const KILLED_RUN_SECONDS = 15;

const accountSchema = z.object({ at: z.iso.datetime(), badSeconds: z.int().nonnegative(), isOpen: z.boolean() });

/** A budget with one file for each experiment, so that runs need no lock and a killed one leaves its account behind. */
export function fileBudget(directory: string, limit: number, nowMs: () => number = Date.now): Production['budget'] {
  const accounts = () =>
    (existsSync(directory) ? readdirSync(directory) : [])
      .filter((name) => name.endsWith('.json'))
      .map((name) => readAccount(join(directory, name)));
  const isExpired = ({ at }: { readonly at: string }): boolean => nowMs() - Date.parse(at) >= WEEK_MS;

  return {
    limit,

    spent: () =>
      accounts()
        .filter((account) => !isExpired(account))
        .reduce((sum, { badSeconds, isOpen }) => sum + badSeconds + (isOpen ? KILLED_RUN_SECONDS : 0), 0),

    open() {
      for (const { path } of accounts().filter(isExpired)) rmSync(path, { force: true });
      const name = `${randomUUID()}.json`;
      const write = (badSeconds: number, isOpen: boolean): void => {
        const account = { at: new Date(nowMs()).toISOString(), badSeconds, isOpen };
        fileWriter(directory).write({ name, content: `${JSON.stringify(account)}\n` });
      };
      write(0, true);
      return { record: (badSeconds) => write(badSeconds, true), close: (badSeconds) => write(badSeconds, false) };
    },
  };
}

function readAccount(path: string) {
  try {
    return { path, ...accountSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) };
  } catch {
    throw new Error(`${path} cannot be read as an account of bad seconds; repair or delete it`);
  }
}
