import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Capability, HarmFile } from '@qflow/core';
import type { Json } from '@qflow/ports';

/** Beside the data of a node: what it reads to harm itself, and where it writes of its syncs meanwhile. */
export const harmFilesIn = (directory: string) => ({
  harmFile: join(directory, 'harm.json'),
  syncsFile: join(directory, 'syncs.jsonl'),
});

/** One way in which a node harms itself. */
export interface Injector {
  /** From now on it does so; null: no longer. */
  set(level: never): void;
  /** What has come of it. */
  account?(): Json;
}

/** `links`: rules on the messages that it sends. */
export type Injectors = Readonly<Partial<Record<Capability | 'links', Injector>>>;

export interface FollowedHarm {
  /** Does what the file says now. Cheap where there is none. */
  read(): void;
  /** What the node does to itself: the id of each, and what has come of it. */
  account(): Readonly<Record<string, { readonly id: number; readonly account: Json }>>;
}

/** Does what a file says, as far as it is known how. Whoever writes the file puts the whole of it in its place at once. */
export function followHarm(path: string, injectors: Injectors): FollowedHarm {
  const ways = injectors as Readonly<Record<string, Injector | undefined>>;
  let known = '{}';
  let done: HarmFile = {};

  return {
    read() {
      const text = textOf(path);
      if (text === known) {
        return;
      }
      known = text;
      const [before, wanted] = [done, JSON.parse(text) as HarmFile];
      done = Object.fromEntries(Object.entries(wanted).filter(([name]) => ways[name] !== undefined));
      for (const name of Object.keys(before).filter((one) => done[one] === undefined)) {
        ways[name]?.set(null as never);
      }
      for (const [name, { level }] of Object.entries(done).filter(([one, { id }]) => before[one]?.id !== id)) {
        ways[name]?.set(level as never);
      }
    },
    account: () =>
      Object.fromEntries(
        Object.entries(done).map(([name, { id }]) => [name, { id, account: ways[name]?.account?.() ?? null }]),
      ),
  };
}

function textOf(path: string): string {
  try {
    return existsSync(path) ? readFileSync(path, 'utf8') : '{}';
  } catch {
    // Taken away in this very instant.
    return '{}';
  }
}
