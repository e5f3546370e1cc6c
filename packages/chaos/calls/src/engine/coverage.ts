import { type CaseResult, caseEvents, type EndpointResult, mayStayUntested, wasInjected } from '@qflow/core';
import type { CaseLog } from '../harness/case-log.ts';
import { explain, type Obstacle } from './untested.ts';

const WITHOUT_CASE = {
  outcome: 'skipped',
  cause: 'no-case',
  why: 'no other request can come between its calls',
  fix: 'The suite "calls" tests it with faults.',
} as const;

/** The outcome of each endpoint. Each change goes into the history at once, and a failure stays one. */
export class Coverage {
  readonly #log: Pick<CaseLog, 'record'>;
  readonly #results = new Map<string, EndpointResult>();
  /** The endpoints that have taken part in a case. No other one passes. */
  readonly #withCases = new Set<string>();
  readonly #isKnown: (endpoint: string) => boolean;

  constructor(log: Pick<CaseLog, 'record'>, isKnown = (_: string) => false) {
    this.#isKnown = isKnown;
    this.#log = log;
  }

  /** Undefined for an actor that is no write endpoint, such as a read or a timer. */
  outcomeOf(name: string): EndpointResult['outcome'] | undefined {
    return this.#results.get(name)?.outcome;
  }

  get results(): readonly EndpointResult[] {
    return [...this.#results.values()];
  }

  lineOf(name: string): string {
    const { outcome, why } = this.#shown(name);
    return `${outcome}: ${name}${why === undefined ? '' : ` (${why})`}`;
  }

  /** @param cause holds unless it is tested */
  plan(name: string, requests: number, cause: 'skip' | 'not-selected' | 'no-time' | 'cut-short'): void {
    this.#record({ name, requests, cases: 0, outcome: 'skipped', cause });
  }

  /** @param actors the names of all requests in the case */
  count(name: string, result: CaseResult, actors: readonly string[]): void {
    const known = this.#results.get(name)!;
    if (result.outcome === 'not-reached') this.end(name, { cause: 'not-reached', call: result.call });
    else this.#results.set(name, { ...known, cases: known.cases + 1 });
    if (!wasInjected(result)) return;
    // A partner that has not had its own controls stays as it is.
    const partners = actors.filter((one) => this.outcomeOf(one) === 'passed');
    const fresh = partners.filter((one) => !this.#withCases.has(one));
    for (const one of [name, ...partners]) this.#withCases.add(one);
    if (result.outcome === 'failed') for (const one of [name, ...partners]) this.end(one, 'failed');
    else for (const one of fresh) this.end(one, 'passed');
  }

  end(name: string, end: 'passed' | 'failed' | Obstacle): void {
    const known = this.#results.get(name)!;
    const { requests, cases, outcome } = known;
    const isSettled = outcome === 'failed' || (outcome === 'untested' && end !== 'failed');
    const verdict =
      typeof end === 'string'
        ? { outcome: end }
        : ({
            outcome: 'untested',
            cause: end.cause,
            ...explain(end),
            ...(mayStayUntested(end) && this.#isKnown(name) && { isKnown: true as const }),
          } as const);
    this.#record(isSettled ? known : { name, requests, cases, ...verdict });
  }

  #record(result: EndpointResult): void {
    this.#results.set(result.name, result);
    this.#log.record(caseEvents.endpoint, this.#shown(result.name));
  }

  #shown(name: string): EndpointResult {
    const result = this.#results.get(name)!;
    return result.outcome === 'passed' && !this.#withCases.has(name) ? { ...result, ...WITHOUT_CASE } : result;
  }
}
