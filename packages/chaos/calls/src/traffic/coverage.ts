import { type CaseResult, caseEvents, type EndpointResult } from '@qflow/core';
import type { Harness } from '../harness/harness.ts';
import { explain, type Obstacle } from './untested.ts';

/** The outcome of each endpoint. Each change goes into the history at once, and a failure stays one. */
export class Coverage {
  readonly #harness: Pick<Harness, 'record'>;
  readonly #results = new Map<string, EndpointResult>();
  readonly #isKnown: (endpoint: string) => boolean;

  constructor(harness: Pick<Harness, 'record'>, isKnown = (_: string) => false) {
    this.#isKnown = isKnown;
    this.#harness = harness;
  }

  /** Undefined for an actor that is no write endpoint, such as a read or a timer. */
  outcomeOf(name: string): EndpointResult['outcome'] | undefined {
    return this.#results.get(name)?.outcome;
  }

  lineOf(name: string): string {
    const { outcome, why } = this.#results.get(name)!;
    return `${outcome}: ${name}${why === undefined ? '' : ` (${why})`}`;
  }

  /** @param cause holds unless it is tested */
  plan(name: string, requests: number, cause: 'skip' | 'not-selected' | 'no-time'): void {
    this.#record({ name, requests, cases: 0, outcome: 'skipped', cause });
  }

  count(name: string, result: CaseResult): void {
    const known = this.#results.get(name)!;
    if (result.outcome === 'not-reached') this.end(name, { cause: 'not-reached', call: result.call });
    else this.#results.set(name, { ...known, cases: known.cases + 1 });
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
            ...(this.#isKnown(name) && { isKnown: true as const }),
          } as const);
    this.#record(isSettled ? known : { name, requests, cases, ...verdict });
  }

  #record(result: EndpointResult): void {
    this.#results.set(result.name, result);
    this.#harness.record(caseEvents.endpoint, result);
  }
}
