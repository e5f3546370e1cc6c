import type { TracedCall } from '@qflow/core';

interface Transaction<Period> {
  /** Those in which it has made a call. */
  readonly periods: Set<Period>;
  hasWritten: boolean;
}

/**
 * Finds the periods of a run, such as requests, that lie inside the transaction of a test. Such a transaction writes, is never
 * committed, and makes calls in more than one period. That of a request which fails begins and ends in one.
 */
export class Uncommitted<Period> {
  /** By connection. */
  readonly #open = new Map<number, Transaction<Period>>();
  readonly #rolledBack = new Set<Period>();

  /** Takes the calls of each connection in their order. */
  note({ connection, kind, isInTransaction }: TracedCall, period: Period): void {
    const transaction = this.#open.get(connection) ?? { periods: new Set(), hasWritten: false };
    if (!isInTransaction && !this.#open.has(connection)) return;
    transaction.periods.add(period);
    transaction.hasWritten ||= kind === 'write';
    this.#open.set(connection, transaction);
    if (isInTransaction) return;
    this.#open.delete(connection);
    if (kind !== 'commit') for (const one of periodsInside(transaction)) this.#rolledBack.add(one);
  }

  /** At the end of the run, a transaction that is still open counts as rolled back. */
  get periods(): ReadonlySet<Period> {
    return new Set([...this.#rolledBack, ...[...this.#open.values()].flatMap(periodsInside)]);
  }
}

const periodsInside = <Period>({ periods, hasWritten }: Transaction<Period>): readonly Period[] =>
  hasWritten && periods.size > 1 ? [...periods] : [];
