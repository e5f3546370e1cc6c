// The migration of stored results. The schemas apply it, so no reader of a result knows the release that wrote it.
import * as z from 'zod';
import type { Rerun } from './replay.ts';
import { longestOf, numbersOf } from './summary.ts';

/** Results of 0.5.0 and 0.6.0 relate endpoints, paths and findings to earlier releases. Only the gate of those runs has read that. */
const REMOVED_KEYS = ['isNew', 'since', 'formerName', 'formerId', 'isExcused'];

/** Brings a stored finding, or an endpoint with its paths, into today's form. Any other value is left to the schema. */
export function withoutRemovedKeys(stored: unknown): unknown {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored)) return stored;
  const kept = Object.fromEntries(Object.entries(stored).filter(([key]) => !REMOVED_KEYS.includes(key)));
  return Array.isArray(kept.paths) ? { ...kept, paths: kept.paths.map(withoutRemovedKeys) } : kept;
}

const earlierOutcome = z.looseObject({
  outcome: z.string(),
  cause: z.string().optional(),
  extent: z.string().optional(),
});
const earlierEndpoint = earlierOutcome.extend({ paths: z.array(earlierOutcome) });

/** Up to 0.7.0, an endpoint and its path have `passed` although the time has not sufficed for all their cases. */
export function migrateEndpoint(given: unknown): unknown {
  const stored = withoutRemovedKeys(given);
  if (!z.validate(earlierEndpoint, stored)) return stored;
  type Part = z.infer<typeof earlierOutcome>;
  const wasCut = ({ extent, cause }: Part): boolean => extent !== undefined || cause === 'no-time';
  const migrated = (one: Part, parts: readonly Part[]): Part =>
    one.outcome === 'passed' && parts.some(wasCut) ? { ...one, outcome: 'partial' } : one;
  return { ...migrated(stored, stored.paths), paths: stored.paths.map((path) => migrated(path, [path])) };
}

const figure = z.looseObject({
  value: z.number().nullable(),
  atLeast: z.number().optional(),
  n: z.number(),
  definition: z.string(),
});
const earlierResult = z.looseObject({
  summary: z.looseObject({ mttr: figure, mtbf: figure, availability: figure }),
});
const category = z.object({
  resilientBehaviors: z.array(z.unknown()),
  failurePoints: z.array(z.unknown()),
  details: z.array(z.object({ metrics: z.object({ longestOutage: figure.optional() }) })),
});

/**
 * Up to 0.7.0, a summary has whole metrics in place of its numbers, counts in place of its lists, and no longest outage. The metrics
 * keep their values and their definitions. Any other value is left to the schema.
 */
export function withMigratedSummary(stored: unknown): unknown {
  if (!z.validate(earlierResult, stored)) return stored;
  const categories = Object.values(stored)
    .flat()
    .flatMap((part) => category.safeParse(part).data ?? []);
  const outages = categories.flatMap(({ details }) => details.flatMap(({ metrics }) => metrics.longestOutage ?? []));
  const definition = outages[0]?.definition ?? 'Length of the longest outage; 0 without one.';
  const { mttr, mtbf, availability } = stored.summary;
  const longestOutage = { unit: 'ms', interval: null, definition, ...longestOf(outages) };
  const summary = {
    ...stored.summary,
    resilientBehaviors: categories.flatMap(({ resilientBehaviors }) => resilientBehaviors),
    failurePoints: categories.flatMap(({ failurePoints }) => failurePoints),
    ...numbersOf(stored.summary),
    metrics: { mttr, mtbf, availability, longestOutage },
  };
  return { ...stored, summary };
}

interface StoredCategory {
  readonly details: readonly { readonly replay: string; rerun?: Rerun | undefined }[];
}

interface StoredResult {
  readonly run: { readonly target: { readonly name: string }; source?: string | undefined };
}

/** Fills in the data that earlier releases have only printed: `rerun` up to 0.6.0, and `source` up to 0.3.0. */
export function migrateResult<Result extends StoredResult>(result: Result): Result {
  const details = Object.values(result)
    .flat()
    .flatMap((part: Partial<StoredCategory> | undefined) => part?.details ?? []);
  for (const detail of details) {
    const rerun = detail.rerun ?? parseReplay(detail.replay);
    if (rerun !== undefined) detail.rerun = rerun;
  }

  const { run } = result;
  const flags = details[0]?.rerun?.flags ?? [];
  const source = flags.find((_, at) => ['--config', '--target'].includes(flags[at - 1] ?? ''));
  if (source !== undefined && ['own-system', 'command'].includes(run.target.name)) run.source ??= source;
  return result;
}

const WORD = String.raw`(?:'[^']*'|\\.|[^\s'\\])+`;
/** The command of the tests follows the flags, and may have the same words. */
const REPLAY = new RegExp(
  String.raw`^qflow-chaos (run|test)((?: +${WORD})*?)( --case [\w-]+(?: --test ${WORD})*)?(?: -- (.*))?$`,
  's',
);

const wordsIn = (line = ''): string[] =>
  Array.from(line.matchAll(new RegExp(WORD, 'gs')), ([word]) => word.replace(/'([^']*)'|\\(.)/gs, '$1$2'));

function parseReplay(replay: string): Rerun | undefined {
  const [, command, head, ofCase, ofTests] = REPLAY.exec(replay) ?? [];
  if (command === undefined) return undefined;
  const words = wordsIn(head);
  const firstFlag = words.findIndex((word) => word.startsWith('--'));
  const experiments = firstFlag < 0 ? words : words.slice(0, firstFlag);
  return {
    isOfTests: command === 'test',
    experiments,
    flags: words.slice(experiments.length),
    testCommand: wordsIn(ofTests),
    repeatsInOneCase: ofCase !== undefined,
  };
}
