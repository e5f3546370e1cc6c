import { createHash } from 'node:crypto';
import type { ChaosVerdict, Mark } from '@qflow/core';
import type { RunReport } from '@qflow/runner';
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

/** What the runs of a range came to so far. Keeps one report a group, however many runs there are. */
export class Tally {
  readonly #verdicts = new Map<ChaosVerdict, number>();
  readonly #marks: Map<string, number>;
  readonly #suffered = new Map<string, number>();
  readonly #groups = new Map<string, Group>();
  readonly #digest = Buffer.alloc(32);
  #virtualMs = 0;
  #hasResidue = false;
  #runs = 0;

  constructor(marks: readonly Mark[] = []) {
    this.#marks = new Map(marks.map(({ name }) => [name, 0]));
  }

  add(report: RunReport): void {
    const { experiment, seed } = report.file;
    const { verdict, fingerprint } = report.file.outcome;
    const digest = createHash('sha256').update(`${experiment} ${seed} ${verdict} ${fingerprint}`).digest();
    // Whatever the order in which runs end.
    for (const [place, byte] of digest.entries()) this.#digest[place]! ^= byte;
    this.#runs += 1;
    this.#virtualMs += report.virtualMs;
    this.#hasResidue ||= report.hasResidue;
    this.#verdicts.set(verdict, this.count(verdict) + 1);
    for (const mark of report.marks) this.#marks.set(mark, (this.#marks.get(mark) ?? 0) + 1);
    for (const harm of sufferedIn(report)) this.#suffered.set(harm, (this.#suffered.get(harm) ?? 0) + 1);
    if (verdict === 'pass') return;

    const cause = report.failure?.failed ?? causeOf(report.file.outcome.reason);
    const key = `${experiment} ${verdict} ${cause}`;
    const known = this.#groups.get(key);
    // Runs end in any order; the first seed is the smallest all the same.
    const first = known === undefined || report.file.seed < known.first.file.seed ? report : known.first;
    this.#groups.set(key, { experiment, verdict, cause, count: (known?.count ?? 0) + 1, first });
  }

  /** Stands for the fingerprints and verdicts of all runs: the same range gives the same, however it is spread over cores. */
  get fingerprint(): string {
    return this.#digest.toString('hex').slice(0, 16);
  }

  count(verdict: ChaosVerdict): number {
    return this.#verdicts.get(verdict) ?? 0;
  }

  get runs(): number {
    return this.#runs;
  }

  get failures(): number {
    return this.count('fail') + this.count('aborted');
  }

  get virtualMs(): number {
    return this.#virtualMs;
  }

  get hasResidue(): boolean {
    return this.#hasResidue;
  }

  get verdicts(): ReadonlyMap<ChaosVerdict, number> {
    return this.#verdicts;
  }

  /** Every mark of the catalogue, with how many runs reached it. */
  get marks(): ReadonlyMap<string, number> {
    return this.#marks;
  }

  /** What runs came through, the commonest first, each with how many of them. */
  get suffered(): ReadonlyMap<string, number> {
    return commonestFirst(this.#suffered);
  }

  groups(): readonly Group[] {
    return worstFirst([...this.#groups.values()]);
  }
}

export function commonestFirst(counts: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  const byName = [...counts].sort(([one], [other]) => (one < other ? -1 : 1));
  return new Map(byName.sort(([, one], [, other]) => other - one));
}

/** Failures first, then what stayed open; the larger groups first. */
export function worstFirst<Counted extends Omit<Group, 'first'>>(groups: readonly Counted[]): readonly Counted[] {
  const rank = ({ verdict }: Counted): number => (verdict === 'fail' ? 0 : verdict === 'aborted' ? 1 : 2);
  return groups.toSorted(
    (one, other) => rank(one) - rank(other) || other.count - one.count || (one.experiment < other.experiment ? -1 : 1),
  );
}

/** What stands before the particulars: a check's name, or the kind of obstacle. */
const causeOf = (reason: string): string => reason.split(':')[0]!;
