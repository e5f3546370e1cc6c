import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type ChaosTestResults, resultSchema } from '@qflow/core';
import { migrateRecord, type RunRecord, recordOf, recordSchema } from '@qflow/report';
import { sortBy } from 'es-toolkit/array';

/** More than any test of the history looks at. */
export const runsCompared = 60;

/** The folder in a run's directory with the records of that run, and of those that had the directory before. */
export const recordsFolder = 'history';

export interface KeptRun {
  readonly record: RunRecord;
  /** Where its results lie, unless a later run has taken the directory over. */
  readonly directory: string;
}

/** Something that lies among the runs and cannot be read as one. It is named, and left alone. */
export interface Strange {
  readonly path: string;
  readonly why: string;
}

export interface RunHistory {
  /** The oldest first. */
  readonly runs: readonly KeptRun[];
  readonly strange: readonly Strange[];
}

/**
 * Every run that was kept in a directory, or in the directories in it. `most`: only those in so many directories that changed
 * last, for who needs no more: a result without a record is large.
 */
export function readHistory(root: string, most = Number.POSITIVE_INFINITY): RunHistory {
  const strange: Strange[] = [];
  const own = runsIn(root, strange);
  const others = () =>
    newest(root, namesIn(root, 'folders'), most).flatMap((name) => {
      const found = runsIn(join(root, name), strange);
      if (found === null) strange.push({ path: join(root, name), why: 'holds no finished run' });
      return found ?? [];
    });
  const runs = own ?? others();
  return { runs: sortBy(runs, [({ record }) => record.startedAt]), strange };
}

/** The records in the directory of one run, oldest first. */
export function recordsIn(directory: string): readonly RunRecord[] {
  const records = (runsIn(directory, []) ?? []).map(({ record }) => record);
  return sortBy(records, ['startedAt']);
}

function newest(root: string, names: readonly string[], most: number): readonly string[] {
  if (names.length <= most) return names;
  const changed = names.map((name) => ({ name, atMs: statSync(join(root, name)).mtimeMs }));
  const latest = sortBy(changed, [({ atMs }) => -atMs]).slice(0, most);
  return latest.map(({ name }) => name);
}

/** Those whose directory this is, or was; null where it is no run's. A range of seeds has records of its own kind. */
function runsIn(directory: string, strange: Strange[]): readonly KeptRun[] | null {
  const records = join(directory, recordsFolder);
  const names = namesIn(records, 'files').filter((name) => name.endsWith('.json'));
  if (names.length > 0) {
    const parse = (found: unknown) =>
      migrateRecord(recordSchema.parse(found), () => readResult(join(directory, 'result.json')));
    return names.flatMap((name) => read(join(records, name), parse, directory, strange));
  }
  const files = namesIn(directory, 'files');
  // A directory may have a result without a record.
  if (files.includes('result.json')) {
    return read(join(directory, 'result.json'), (found) => recordOf(resultSchema.parse(found)), directory, strange);
  }
  return files.includes('seeds.json') || files.includes('search.json') ? [] : null;
}

function read(
  path: string,
  parse: (found: unknown) => RunRecord,
  directory: string,
  strange: Strange[],
): readonly KeptRun[] {
  const leave = (why: string): readonly KeptRun[] => {
    strange.push({ path, why });
    return [];
  };
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (thrown) {
    return leave(`cannot be read: ${thrown instanceof Error ? thrown.message : thrown}`);
  }
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch {
    return leave('is damaged: it is no JSON');
  }
  try {
    return [{ record: parse(found), directory }];
  } catch {
    return leave('is no run of this tool, or of a later version of it');
  }
}

/** None where there is no such folder, or it may not be looked into. */
export function namesIn(folder: string, kind: 'files' | 'folders'): readonly string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => (kind === 'files' ? entry.isFile() : entry.isDirectory()))
      .map(({ name }) => name);
  } catch {
    return [];
  }
}

/** The result in a file, in today's form. Undefined if the file is gone, damaged or of a later version. */
export function readResult(path: string): ChaosTestResults | undefined {
  try {
    return resultSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    return undefined;
  }
}
