import { join } from 'node:path';
import { type ChaosVerdict, exitCodeOf, Interrupted } from '@qflow/core';
import type { Invocation, RunRequest } from '@qflow/runner';
import { shownPath, unwritten } from '@qflow/runner/results';

/** The part of a run that a summary reads. */
export interface Ending {
  readonly verdict: ChaosVerdict;
  readonly isFailure: boolean;
  /** Runs with the same key ended alike. Null: the run needs no closer look. */
  readonly group: string | null;
  /** The run with the lowest stands for its group; of equals, the earliest. */
  readonly rank: number;
}

interface Stop {
  readonly signal: AbortSignal;
  /** The kill switch or a safety rule ended the runs. */
  readonly isHalted: boolean;
  readonly hasResidue: boolean;
  readonly strict: boolean;
  /** A verdict that does not decide the exit code. */
  readonly excused?: ChaosVerdict | undefined;
}

/** The verdicts of many runs, and their groups. Keeps one run a group, however many there are. */
export class Summary<Run> {
  runs = 0;
  failures = 0;
  readonly #verdicts = new Map<ChaosVerdict, number>();
  readonly #groups = new Map<string, { readonly first: Run; readonly count: number }>();
  readonly #endingOf: (run: Run) => Ending;

  constructor(endingOf: (run: Run) => Ending) {
    this.#endingOf = endingOf;
  }

  add(run: Run): void {
    const { verdict, isFailure, group, rank } = this.#endingOf(run);
    this.runs += 1;
    if (isFailure) this.failures += 1;
    this.#verdicts.set(verdict, this.count(verdict) + 1);
    if (group === null) return;
    const { first = run, count = 0 } = this.#groups.get(group) ?? {};
    this.#groups.set(group, { first: rank < this.#endingOf(first).rank ? run : first, count: count + 1 });
  }

  count(verdict: ChaosVerdict): number {
    return this.#verdicts.get(verdict) ?? 0;
  }

  /** In the order of their appearance. */
  get alike(): readonly { readonly first: Run; readonly count: number }[] {
    return [...this.#groups.values()];
  }

  exitCode({ signal: { reason }, isHalted, hasResidue, strict, excused }: Stop): number {
    const counted = [...this.#verdicts.keys()].filter((verdict) => verdict !== excused);
    const interruption = reason instanceof Interrupted ? reason.signal : null;
    return exitCodeOf({ verdicts: isHalted ? [...counted, 'aborted'] : counted, hasResidue, interruption, strict });
  }

  /** The fields that `seeds.json` and `search.json` share, around those of one of them. */
  document<Own extends object>({ environment, target }: RunRequest, name: string, own: Own, exitCode: number) {
    const subject = { environment: environment.name, target: { name, version: target.version } };
    return { schemaVersion: 1, ...subject, verdicts: Object.fromEntries(this.#verdicts), ...own, exitCode };
  }
}

/** Writes the document, then calls `also`, then prints the last line. Returns the exit code. */
export function writeSummary(
  name: string,
  document: { readonly verdicts: Readonly<Record<string, number>>; readonly exitCode: number },
  { directory, io }: Pick<Invocation, 'directory' | 'io'>,
  also?: () => void,
): number {
  try {
    directory.write({ name, content: `${JSON.stringify(document, undefined, 2)}\n` });
    also?.();
  } catch (thrown) {
    return unwritten(thrown, document.exitCode, io);
  }
  io.out(`Results: ${shownPath(join(directory.path, name), io.workingDirectory)} (${verdictsOf(document.verdicts)})\n`);
  return document.exitCode;
}

const inOrder: readonly ChaosVerdict[] = ['pass', 'fail', 'aborted', 'inconclusive', 'not-runnable'];

/** Verdict counts in one line. */
export function verdictsOf(verdicts: Readonly<Record<string, number>>): string {
  const counted = inOrder.filter((verdict) => verdict in verdicts);
  return counted.map((verdict) => `${verdicts[verdict]} ${verdict}`).join(', ') || 'no run ended';
}
