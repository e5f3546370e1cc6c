import {
  type CaseResult,
  caseEvents,
  type EndpointResult,
  endpointFrom,
  type KnownTraffic,
  type Pairing,
  type PathResult,
  wasInjected,
} from '@qflow/core';
import type { CaseLog } from '../harness/case-log.ts';
import { explain, type Obstacle } from '../model/untested.ts';
import type { Planned } from '../plan/observed.ts';

const WITHOUT_CASE = {
  outcome: 'skipped',
  cause: 'no-case',
  why: 'no other request can come between its calls',
  fix: 'The suite "calls" tests it with faults.',
} as const;

const WITHOUT_THAT_CASE = { outcome: 'skipped', cause: 'no-case', why: 'it has no case with that id' } as const;

const asGuess = ({ why }: Row['verdict']) =>
  ({
    outcome: 'skipped',
    cause: 'no-case',
    why: `it is only guessed to be an entry, and ${why}`,
    fix: 'If it is one, name it with --entry.',
  }) as const;

type Known = Pick<KnownTraffic, 'excuses'>;

interface Row {
  readonly title: string;
  readonly planned: Planned;
  readonly isSelected: boolean;
  verdict: Pick<EndpointResult, 'outcome' | 'cause' | 'why' | 'fix'>;
  cases: number;
  suites?: readonly string[] | undefined;
  readonly partners: Map<string, NonNullable<PathResult['partners']>[number]>;
}

/** The outcome of each path, by its title. Each change goes into the history at once, and a failure stays one. */
export class Coverage {
  readonly #log: Pick<CaseLog, 'record'>;
  readonly #rows = new Map<string, Row>();
  /** A path passes only if a case has used it. Another worker may race it before its own cases. */
  readonly #used = new Set<string>();
  readonly #failed = new Set<string>();
  readonly #known: Known | undefined;
  readonly #explain: typeof explain;
  readonly #withoutCase: Row['verdict'];

  constructor(log: Pick<CaseLog, 'record'>, known?: Known, inOwnWords = explain, isOfOneCase = false) {
    this.#withoutCase = isOfOneCase ? WITHOUT_THAT_CASE : WITHOUT_CASE;
    this.#explain = inOwnWords;
    this.#known = known;
    this.#log = log;
  }

  /** Undefined for an actor that is no write, such as a read or a timer. */
  outcomeOf(title: string): EndpointResult['outcome'] | undefined {
    return this.#rows.get(title)?.verdict.outcome;
  }

  mayRace(title: string): boolean {
    return this.outcomeOf(title) !== 'untested';
  }

  get results(): readonly Pick<EndpointResult, 'outcome' | 'cases'>[] {
    return [...this.#rows.values()].map(({ verdict, cases }) => ({ ...verdict, cases }));
  }

  /** A later pair or kill may still fail it, so no line says that it has passed. */
  lineOf(title: string): string {
    const { verdict, cases } = this.#rows.get(title)!;
    if (verdict.outcome === 'passed') return `ran ${cases} ${cases === 1 ? 'case' : 'cases'}: ${title}`;
    return `${verdict.outcome}: ${title}${verdict.why === undefined ? '' : ` (${verdict.why})`}`;
  }

  /** @param cause holds unless it is tested */
  plan(title: string, planned: Planned, cause: 'skip' | 'not-selected' | 'no-time' | 'cut-short'): void {
    const { cases = 0, partners = new Map() } = this.#rows.get(title) ?? {};
    const isSelected = cause !== 'not-selected';
    this.#rows.set(title, { title, planned, isSelected, verdict: { outcome: 'skipped', cause }, cases, partners });
    this.#record(planned);
  }

  /** The titles of the paths that are due, and have no verdict yet. */
  get open(): readonly string[] {
    return [...this.#rows.values()].flatMap(({ title, verdict }) => (verdict.cause === 'cut-short' ? title : []));
  }

  /** Removes a path that a later replay of its only request has not taken. Its endpoint gets another row. */
  drop(title: string): void {
    this.#rows.delete(title);
  }

  /** @param suites those that have run for this path; undefined stands for all of the run */
  limit(title: string, suites: readonly string[] | undefined): void {
    const row = this.#rows.get(title)!;
    row.suites = suites;
    this.#record(row.planned);
  }

  /** Takes back the verdict of a path whose cases have not all run, unless it has failed. */
  skip(title: string, cause: 'no-time'): void {
    const row = this.#rows.get(title)!;
    if (row.verdict.outcome === 'passed' || row.verdict.outcome === 'skipped')
      row.verdict = { outcome: 'skipped', cause };
    this.#record(row.planned);
  }

  /** @param actors the titles of all requests in the case */
  count(
    title: string,
    result: CaseResult,
    actors: readonly string[],
    { partner, partnerPath }: Partial<Pairing> = {},
  ): void {
    const row = this.#rows.get(title)!;
    if (result.outcome === 'not-reached') this.end(title, { cause: 'not-reached', call: result.call });
    else row.cases += 1;
    if (!wasInjected(result)) return;
    if (partner)
      row.partners.set(`${partner} ${partnerPath}`, { endpoint: partner, ...(partnerPath && { path: partnerPath }) });
    const hasFailed = result.outcome === 'failed';
    // A partner shows the outcome only once it has had its own controls.
    const changed = actors.filter((one) => this.outcomeOf(one) === 'passed' && (hasFailed || !this.#used.has(one)));
    for (const one of [title, ...actors]) this.#used.add(one);
    for (const one of hasFailed ? [title, ...actors] : []) this.#failed.add(one);
    for (const one of hasFailed ? [title, ...changed] : changed) this.end(one, 'passed');
  }

  end(title: string, given: 'passed' | Obstacle): void {
    const end = given === 'passed' && this.#failed.has(title) ? 'failed' : given;
    const row = this.#rows.get(title)!;
    const { outcome } = row.verdict;
    // A few pairs give a partner no verdict: its other findings would count as fixed. A pair that could not run must still show.
    const mayEnd = row.isSelected || typeof end !== 'string';
    const isSettled = outcome === 'failed' || (outcome === 'untested' && end !== 'failed');
    if (mayEnd && !isSettled)
      row.verdict =
        typeof end === 'string' ? { outcome: end } : { outcome: 'untested', cause: end.cause, ...this.#explain(end) };
    this.#record(row.planned);
  }

  #record({ endpoint, path }: Planned): void {
    const rows = [...this.#rows.values()].filter(({ planned }) => planned.endpoint.name === endpoint.name);
    const pathOf = (row: Row): PathResult => ({
      ...row.planned.path!,
      ...this.#shown(row),
      ...(row.suites && { suites: [...row.suites] }),
      ...(row.partners.size > 0 && { partners: [...row.partners.values()] }),
    });
    this.#log.record(
      caseEvents.endpoint,
      path ? endpointFrom(endpoint, rows.map(pathOf)) : { ...endpoint, ...this.#shown(rows[0]!) },
    );
  }

  #shown({ title, planned: { endpoint, path, isGuessed }, verdict, cases }: Row) {
    if (isGuessed && verdict.outcome === 'untested') return { cases, ...asGuess(verdict) };
    const hasCase = this.#used.has(title);
    const shown = { cases, ...(verdict.outcome === 'passed' && !hasCase ? this.#withoutCase : verdict) };
    const isKnown = verdict.outcome === 'untested' && this.#known?.excuses({ ...endpoint, ...path, ...shown });
    return { ...shown, ...(isKnown && { isKnown: true as const }) };
  }
}
