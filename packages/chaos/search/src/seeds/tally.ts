import { createHash } from 'node:crypto';
import type { ChaosVerdict, Mark } from '@qflow/core';
import type { RunReport } from '@qflow/runner';
import { sortBy } from 'es-toolkit/array';
import { type Ending, Summary } from '../loop/summary.ts';
import { sufferedIn } from './suffered.ts';

/** Runs that ended alike. */
export interface Group {
  readonly experiment: string;
  readonly verdict: ChaosVerdict;
  /** The check that decided, or what else did. */
  readonly cause: string;
  readonly count: number;
  /** The first seed of the group, with its whole reason and all that decides it. */
  readonly first: RunReport;
}

/** The summary of simulated runs, with their fingerprint, marks and faults. */
export class Tally extends Summary<RunReport> {
  /** Every mark of the catalogue, with how many runs reached it. */
  readonly marks: Map<string, number>;
  readonly #suffered = new Map<string, number>();
  readonly #digest = Buffer.alloc(32);
  virtualMs = 0;
  hasResidue = false;

  constructor(marks: readonly Mark[] = []) {
    super(endingOf);
    this.marks = new Map(marks.map(({ name }) => [name, 0]));
  }

  override add(report: RunReport): void {
    super.add(report);
    const { experiment, seed } = report.file;
    const { verdict, fingerprint } = report.file.outcome;
    const digest = createHash('sha256').update(`${experiment} ${seed} ${verdict} ${fingerprint}`).digest();
    // Whatever the order in which runs end.
    for (const [place, byte] of digest.entries()) this.#digest[place]! ^= byte;
    this.virtualMs += report.virtualMs;
    this.hasResidue ||= report.hasResidue;
    for (const mark of report.marks) this.marks.set(mark, (this.marks.get(mark) ?? 0) + 1);
    for (const harm of sufferedIn(report)) this.#suffered.set(harm, (this.#suffered.get(harm) ?? 0) + 1);
  }

  /** Stands for the fingerprints and verdicts of all runs: the same range gives the same, however it is spread over cores. */
  get fingerprint(): string {
    return this.#digest.toString('hex').slice(0, 16);
  }

  /** What runs came through, the commonest first, each with how many of them. */
  get suffered(): ReadonlyMap<string, number> {
    return commonestFirst(this.#suffered);
  }

  groups(): readonly Group[] {
    return worstFirst(
      this.alike.map(({ first, count }) => {
        const { experiment, outcome } = first.file;
        return { experiment, verdict: outcome.verdict, cause: causeOf(first), count, first };
      }),
    );
  }
}

export const commonestFirst = (counts: ReadonlyMap<string, number>): ReadonlyMap<string, number> =>
  new Map(sortBy([...counts], [([, count]) => -count, ([name]) => name]));

/** Failures first, then what stayed open; the larger groups first. */
export function worstFirst<Counted extends Omit<Group, 'first'>>(groups: readonly Counted[]): readonly Counted[] {
  const rank = ({ verdict }: Counted): number => (verdict === 'fail' ? 0 : verdict === 'aborted' ? 1 : 2);
  return groups.toSorted(
    (one, other) => rank(one) - rank(other) || other.count - one.count || (one.experiment < other.experiment ? -1 : 1),
  );
}

/** Runs end in any order; the smallest seed stands for a group all the same. */
function endingOf(report: RunReport): Ending {
  const { experiment, seed } = report.file;
  const { verdict } = report.file.outcome;
  const group = verdict === 'pass' ? null : `${experiment} ${verdict} ${causeOf(report)}`;
  return { verdict, isFailure: report.failure !== null, group, rank: seed };
}

/** What stands before the particulars: a check's name, or the kind of obstacle. */
const causeOf = ({ failure, cause, file }: RunReport): string => failure?.failed ?? cause ?? file.outcome.reason;
