// The migration of stored results. The schemas apply it, so no reader of a result knows the release that wrote it.
import type { Rerun } from './replay.ts';

/** Results of 0.5.0 and 0.6.0 relate endpoints, paths and findings to earlier releases. Only the gate of those runs has read that. */
const REMOVED_KEYS = ['isNew', 'since', 'formerName', 'formerId', 'isExcused'];

/** Brings a stored finding, or an endpoint with its paths, into today's form. Any other value is left to the schema. */
export function withoutRemovedKeys(stored: unknown): unknown {
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored)) return stored;
  const kept = Object.fromEntries(Object.entries(stored).filter(([key]) => !REMOVED_KEYS.includes(key)));
  return Array.isArray(kept.paths) ? { ...kept, paths: kept.paths.map(withoutRemovedKeys) } : kept;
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
