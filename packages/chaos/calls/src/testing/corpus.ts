import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { CaseRecord } from '../judge/record.ts';

export const CORPUS = join(import.meta.dirname, '../../corpus');

/** The records of one case on an application with a bug, and on its sound twin. */
export interface Twins {
  readonly source: string;
  readonly bug: readonly CaseRecord[];
  readonly twin: readonly CaseRecord[];
}

/** Undoes the encoding of `tests/corpus/collect.mjs`. */
function revived(key: string, value: unknown): unknown {
  // JSON has null for a request that was not sent.
  if (key === 'replies') return (value as unknown[]).map((reply) => reply ?? undefined);
  const entries = Object(value).$map;
  if (entries === undefined) return value;
  const map = new Map(entries);
  return key === 'times' ? () => map : map;
}

const read = (file: string) => JSON.parse(gunzipSync(readFileSync(join(CORPUS, file))).toString(), revived);

const OTHERS = 'others.json.gz';

/** By the name of their kind. */
export const twinsInCorpus = (): ReadonlyMap<string, Twins> =>
  new Map(
    readdirSync(CORPUS)
      .filter((file) => file.endsWith('.json.gz') && file !== OTHERS)
      .map((file) => [file.replace('.json.gz', ''), read(file)]),
  );

/** One record for each further verdict that a test has led to. */
export const otherRecords = (): readonly CaseRecord[] => Object.values(read(OTHERS));
