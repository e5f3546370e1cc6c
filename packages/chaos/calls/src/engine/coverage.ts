import {
  type CaseResult,
  caseEvents,
  type EndpointResult,
  endpointFrom,
  type KnownTraffic,
  mayStayUntested,
  type Pairing,
  type PathResult,
  wasInjected,
} from '@qflow/core';
import type { CaseLog } from '../instruments/harness/case-log.ts';
import { explain, type UntestedReason } from '../plan/model/untested.ts';
import type { Planned } from '../plan/observed.ts';

const WITHOUT_CASE = {
  outcome: 'skipped',
  cause: 'no-case',
  why: 'it has no call that a case could hold or fail',
} as const;

const WITHOUT_THAT_CASE = { outcome: 'skipped', cause: 'no-case', why: 'it has no case with that id' } as const;

/** A guessed function gets only races, so each obstacle leaves it without one. */
const asGuess = ({ why, fix }: Row['verdict']) => ({
  why: `it is only guessed to be an entry, and ${why}`,
  fix: `${fix} Skip it too if no two callers can run it at once.`,
});

interface Options {
  readonly known?: Pick<KnownTraffic, 'excuses'> | undefined;
  /** The words of its source. */
  readonly explain?: typeof explain | undefined;
  readonly isOfOneCase?: boolean;
  /** Such a run promises no path a race, so one without it is only skipped. */
  readonly isBounded?: boolean;
}

interface Row {
  readonly title: string;
  readonly planned: Planned;
  readonly isSelected: boolean;
  verdict: Pick<EndpointResult, 'outcome' | 'cause' | 'why' | 'fix'>;
  cases: number;
  extent?: PathResult['extent'];
  /** The cases that were due, and have not run. */
  readonly missing: Set<string>;
  readonly partners: Map<string, NonNullable<PathResult['partners']>[number]>;
}

/** The outcome of each path, by its title. Each change goes into the history at once, and a failure or a defect of the tool stays. */
export class Coverage {
  readonly #log: Pick<CaseLog, 'record'>;
  readonly #rows = new Map<string, Row>();
  /** A path passes only if a case has used it. Another worker may race it before its own cases. */
  readonly #used = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #unraced = new Set<string>();
  /** The first internal error of each path. No failure, no other obstacle and no later try hides it. */
  readonly #defects = new Map<string, UntestedReason>();
  /** The tests of the requests in the cases of each path. */
  readonly #tests = new Map<string, ReadonlySet<string>>();
  readonly #options: Options;
  readonly #explain: typeof explain;

  constructor(log: Pick<CaseLog, 'record'>, options: Options = {}) {
    this.#explain = options.explain ?? explain;
    this.#options = options;
    this.#log = log;
  }

  #rowOf(title: string): Row {
    const row = this.#rows.get(title);
    if (row === undefined) throw new TypeError(`the plan has no path "${title}"`);
    return row;
  }

  /** Undefined for an actor that is no write, such as a read or a timer. */
  outcomeOf(title: string): EndpointResult['outcome'] | undefined {
    return this.#rows.get(title)?.verdict.outcome;
  }

  get hasDefect(): boolean {
    return this.#defects.size > 0;
  }

  mayRace(title: string): boolean {
    return this.outcomeOf(title) !== 'untested';
  }

  get results(): readonly Pick<EndpointResult, 'outcome' | 'cases'>[] {
    return [...this.#rows.values()].map(({ verdict, cases }) => ({ ...verdict, cases }));
  }

  /** A later pair or kill may still fail it, so no line says that it has passed. */
  lineOf(title: string): string {
    const { verdict, cases } = this.#rowOf(title);
    if (verdict.outcome === 'passed') return `ran ${cases} ${cases === 1 ? 'case' : 'cases'}: ${title}`;
    return `${verdict.outcome}: ${title}${verdict.why === undefined ? '' : ` (${verdict.why})`}`;
  }

  /** @param cause holds unless it is tested */
  plan(title: string, planned: Planned, cause: 'skip' | 'not-selected' | 'no-time' | 'cut-short'): void {
    const { cases = 0, partners = new Map() } = this.#rows.get(title) ?? {};
    const isSelected = cause !== 'not-selected';
    const verdict = { outcome: 'skipped', cause } as const;
    this.#rows.set(title, { title, planned, isSelected, verdict, cases, partners, missing: new Set() });
    this.#unraced.delete(title);
    this.#record(planned);
  }

  /** The titles of the paths that are due, and have no verdict yet. */
  get open(): readonly string[] {
    return [...this.#rows.values()].flatMap(({ title, verdict }) => (verdict.cause === 'cut-short' ? title : []));
  }

  /** Removes a path that a later replay of its only request has not taken. Its endpoint gets another row. */
  drop(title: string): void {
    if (!this.#defects.has(title)) this.#rows.delete(title);
  }

  /** @param extent undefined where all cases of this path have run */
  limit(title: string, extent: PathResult['extent']): void {
    const row = this.#rowOf(title);
    row.extent = extent;
    this.#record(row.planned);
  }

  /** Cases that this path calls for do not run, so it is at best partial. */
  markMissing(title: string, what: string): void {
    const row = this.#rowOf(title);
    row.missing.add(what);
    this.#record(row.planned);
  }

  /** No hold fits into this path, so it cannot pass. It keeps its other cases, and may still be a partner. */
  markUnraced(title: string): void {
    this.#unraced.add(title);
  }

  /** Takes back the verdict of a path whose cases have not all run, unless it has failed. */
  skip(title: string, cause: 'no-time'): void {
    const row = this.#rowOf(title);
    if (row.verdict.outcome === 'passed' || row.verdict.outcome === 'skipped')
      row.verdict = { outcome: 'skipped', cause };
    this.#record(row.planned);
  }

  /** @param actors the titles of all requests in the case */
  count(
    title: string,
    result: CaseResult,
    actors: readonly string[],
    { partner, partnerPath, tests = [] }: Partial<Pairing> & { readonly tests?: readonly string[] } = {},
  ): void {
    const row = this.#rowOf(title);
    if (result.outcome === 'not-reached') this.end(title, { cause: 'not-reached', call: result.call });
    if (!wasInjected(result)) return;
    row.cases += 1;
    if (partner)
      row.partners.set(`${partner} ${partnerPath}`, { endpoint: partner, ...(partnerPath && { path: partnerPath }) });
    for (const one of [title, ...actors]) this.#addTests(one, tests);
    const hasFailed = result.outcome === 'failed';
    // A partner shows the outcome only once it has had its own controls.
    const changed = actors.filter((one) => this.outcomeOf(one) === 'passed' && (hasFailed || !this.#used.has(one)));
    for (const one of [title, ...actors]) this.#used.add(one);
    for (const one of hasFailed ? [title, ...actors] : []) this.#failed.add(one);
    for (const one of hasFailed ? [title, ...changed] : changed) this.end(one, 'passed');
  }

  end(title: string, given: 'passed' | UntestedReason): void {
    const end = given === 'passed' && this.#failed.has(title) ? 'failed' : given;
    const row = this.#rowOf(title);
    const { outcome } = row.verdict;
    if (typeof end !== 'string' && !mayStayUntested(end) && !this.#defects.has(title)) this.#defects.set(title, end);
    // A few pairs give a partner no verdict: its other findings would count as fixed. A pair that could not run must still show.
    const mayEnd = row.isSelected || typeof end !== 'string';
    const isSettled = outcome === 'failed' || (outcome === 'untested' && end !== 'failed');
    if (mayEnd && !isSettled)
      row.verdict =
        typeof end === 'string' ? { outcome: end } : { outcome: 'untested', cause: end.cause, ...this.#explain(end) };
    this.#record(row.planned);
  }

  #addTests(title: string, tests: readonly string[]): void {
    const row = this.#rows.get(title);
    const known = this.#tests.get(title) ?? new Set();
    if (row === undefined || tests.every((test) => known.has(test))) return;
    this.#tests.set(title, new Set([...known, ...tests]));
    this.#record(row.planned);
  }

  #record({ endpoint, path }: Planned): void {
    const rows = [...this.#rows.values()].filter(({ planned }) => planned.endpoint.name === endpoint.name);
    const pathOf = (row: Row): PathResult => ({
      ...row.planned.path!,
      ...this.#shown(row),
      ...(row.extent && { extent: row.extent }),
      ...(this.#tests.has(row.title) && { tests: [...this.#tests.get(row.title)!].sort() }),
      ...(row.partners.size > 0 && { partners: [...row.partners.values()] }),
    });
    this.#log.record(
      caseEvents.endpoint,
      path ? endpointFrom(endpoint, rows.map(pathOf)) : { ...endpoint, ...this.#shown(rows[0]!) },
    );
  }

  #shown(row: Row) {
    const { endpoint, path } = row.planned;
    const missing = row.missing.size > 0 && { missing: [...row.missing] };
    const shown = { cases: row.cases, ...this.#shownVerdict(row), ...missing };
    const isKnown = shown.outcome === 'untested' && this.#options.known?.excuses({ ...endpoint, ...path, ...shown });
    return { ...shown, ...(isKnown && { isKnown: true as const }) };
  }

  #shownVerdict({ title, planned, verdict, extent, missing }: Row): Row['verdict'] {
    const { isBounded, isOfOneCase } = this.#options;
    const withoutRace = { outcome: isBounded ? 'skipped' : 'untested', cause: 'no-race' } as const;
    const defect = this.#defects.get(title);
    if (defect !== undefined)
      return {
        outcome: verdict.outcome === 'failed' ? 'failed' : 'untested',
        cause: defect.cause,
        ...this.#explain(defect),
      };
    if (verdict.outcome === 'untested' && planned.isGuessed) return { ...withoutRace, ...asGuess(verdict) };
    if (verdict.outcome !== 'passed') return verdict;
    if (this.#unraced.has(title)) return { ...withoutRace, ...this.#explain({ cause: 'no-race' }) };
    if (this.#used.has(title)) return extent !== undefined || missing.size > 0 ? { outcome: 'partial' } : verdict;
    return isOfOneCase ? WITHOUT_THAT_CASE : WITHOUT_CASE;
  }
}
