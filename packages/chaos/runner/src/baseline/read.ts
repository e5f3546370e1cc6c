import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { checkOfFinding, Misuse } from '@qflow/core';
import type { AcceptEntry } from '@qflow/report';
import * as z from 'zod';
import { expiryOf, findingField, untilField } from '../configuration/accept.ts';
import { openConfiguration } from '../configuration/document.ts';
import { wrongIn } from '../configuration/read.ts';

const entrySchema = z.strictObject({
  finding: findingField,
  title: z.string().optional(),
  /** Those that have shown it. The entry also accepts it in others. */
  experiments: z.array(z.string()).optional(),
  endpoints: z.array(z.string()).optional(),
  why: z.string().nullish(),
  until: untilField.optional(),
});

const untestedSchema = z.strictObject({
  endpoint: z.string(),
  cause: z.string().optional(),
  why: z.string().nullish(),
});

const fileSchema = z.strictObject({ findings: z.array(entrySchema), untested: z.array(untestedSchema).nullish() });

const EMPTY = { entries: [], untested: [] };

export interface Baseline {
  /** From the working directory. */
  readonly file: string;
  /** The run writes its findings into it. */
  readonly isUpdated: boolean;
  readonly entries: readonly AcceptEntry[];
  /** The endpoints of the traffic that are known to get no verdict. */
  readonly untested: readonly string[];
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
  return { file, isUpdated, ...(existsSync(path) ? entriesIn(file, workingDirectory) : EMPTY) };
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function entriesIn(file: string, workingDirectory: string): Pick<Baseline, 'entries' | 'untested'> {
  const { said, isEmpty, placeOf } = openConfiguration(file, workingDirectory, 'baseline file');
  if (isEmpty) return EMPTY;
  if (!Array.isArray(Object(said).findings))
    throw new Misuse(file, `${placeOf(['findings'])}: a baseline file must have a list under "findings"`);
  const wrong = wrongIn(fileSchema, said, []);
  if (wrong !== undefined) throw new Misuse(file, `${placeOf(wrong.path, wrong.isKey)}: ${wrong.message}`);
  const ids = new Set<string>();
  const { findings, untested } = fileSchema.parse(said);
  const entries = findings.map(({ finding, why, until, ...known }, place) => {
    if (ids.has(finding))
      throw new Misuse(file, `${placeOf(['findings', place])}: ${finding} stands twice; remove one entry`);
    ids.add(finding);
    return {
      check: checkOfFinding(finding)!,
      finding,
      why: why || 'in the baseline file',
      file,
      ...known,
      ...expiryOf(until),
    };
  });
  return { entries, untested: untested?.map(({ endpoint }) => endpoint) ?? [] };
}
