import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import {
  checkOfFinding,
  damageSchema,
  type KnownCoverage,
  Misuse,
  pairingSchema,
  testedSchema,
  untestedSchema,
} from '@qflow/core';
import type { AcceptEntry } from '@qflow/report';
import * as z from 'zod';
import { expiryOf, findingField, untilField } from '../configuration/accept.ts';
import { openConfiguration } from '../configuration/document.ts';
import { wrongIn } from '../configuration/read.ts';
import { migrateEntry, REVISION } from './migrate.ts';

const entrySchema = z.strictObject({
  finding: findingField,
  title: z.string().optional(),
  /** Those that have shown it. The entry also accepts it in others. */
  experiments: z.array(z.string()).optional(),
  endpoints: z.array(z.string()).optional(),
  /** Without it, as for a timed fault, the entry accepts by its id. */
  damage: z.array(damageSchema).nullish(),
  seenIn: z.array(pairingSchema).nullish(),
  why: z.string().nullish(),
  until: untilField.nullish(),
});

const fileSchema = z.strictObject({
  revision: z.int().positive().optional(),
  findings: z.array(entrySchema).nullish(),
  tested: z.array(testedSchema).nullish(),
  untested: z.array(untestedSchema.extend({ why: z.string().nullish() })).nullish(),
});

/** The reason of an entry that has no `why`. */
export const WITHOUT_REASON = 'in the baseline file';
const EMPTY = { entries: [], isOutdated: false, tested: [], untested: [] };

export interface Baseline {
  /** From the working directory. */
  readonly file: string;
  /** The run writes its findings into it. */
  readonly isUpdated: boolean;
  /** It has been migrated. */
  readonly isOutdated: boolean;
  readonly entries: readonly AcceptEntry[];
  readonly coverage: KnownCoverage;
}

/** The baseline file of a run, if it has one. Only an update may find it missing. @throws Misuse */
export function baselineOf(
  file: string | undefined,
  isUpdated: boolean,
  workingDirectory: string,
): Baseline | undefined {
  if (file === undefined) {
    if (!isUpdated) return undefined;
    throw new Misuse('--update-baseline', '--update-baseline needs a file; add --baseline chaos-baseline.yaml');
  }
  const refusal = (why: string) => new Misuse('--baseline', `baseline file ${file}: ${why}`);
  if (!/\.ya?ml$/i.test(file)) throw refusal('must be a .yaml or .yml file');
  const path = resolve(workingDirectory, file);
  if (isUpdated && !isWritable(dirname(path))) throw refusal('its directory is missing or read-only');
  if (!isUpdated && !existsSync(path)) throw refusal('there is no such file; --update-baseline writes it');
  const { entries, isOutdated, ...lists } = existsSync(path) ? entriesIn(file, workingDirectory) : EMPTY;
  return { file, isUpdated, isOutdated, entries, coverage: { ...lists, isUpdated } };
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function entriesIn(
  file: string,
  workingDirectory: string,
): Pick<Baseline, 'entries' | 'isOutdated'> & Omit<KnownCoverage, 'isUpdated'> {
  const { said, isEmpty, placeOf } = openConfiguration(file, workingDirectory, 'baseline file');
  if (isEmpty) return EMPTY;
  // People remove the last entry, or the whole list.
  if (
    !Object.keys(fileSchema.shape).some((name) => name in Object(said)) ||
    !Array.isArray(Object(said).findings ?? [])
  )
    throw new Misuse(file, `${placeOf(['findings'])}: a baseline file must have a list under "findings"`);
  const wrong = wrongIn(fileSchema, said, []);
  if (wrong !== undefined) throw new Misuse(file, `${placeOf(wrong.path, wrong.isKey)}: ${wrong.message}`);
  const ids = new Set<string>();
  const { revision = 0, findings, tested, untested } = fileSchema.parse(said);
  const entries = (findings ?? []).map(({ finding, why, until, damage, seenIn, ...known }, place) => {
    if (ids.has(finding))
      throw new Misuse(file, `${placeOf(['findings', place])}: ${finding} stands twice; remove one entry`);
    ids.add(finding);
    return {
      check: checkOfFinding(finding)!,
      finding,
      why: why || WITHOUT_REASON,
      file,
      ...known,
      ...(damage !== undefined && { damage: damage ?? [] }),
      ...(seenIn && { seenIn }),
      ...expiryOf(until ?? undefined),
    };
  });
  const isOutdated = revision < REVISION;
  return {
    entries: isOutdated ? entries.map(migrateEntry) : entries,
    isOutdated,
    tested: tested ?? [],
    untested: untested?.map(({ why, ...entry }) => entry) ?? [],
  };
}
