import type { CallTap, RunClock, TapReading } from '@qflow/core';
import { until } from '@qflow/host';
import type { Statement } from '../../../instruments/trace/statement.ts';
import { Migrations } from './migrations.ts';
import { StatementTable } from './statements.ts';
import { Uncommitted } from './uncommitted.ts';

const READ_EVERY_MS = 100;
/** A connection that its client has closed stays live until the store has closed it too. A pool keeps its connections for good. */
const CLOSING_MS = 500;

/** Sorts the calls of a run by the times at which they have begun. No test waits for that, since the proxies keep the calls. */
export class CallLog {
  readonly table = new StatementTable();
  /** Its periods are the lists of `collectIn`. */
  readonly uncommitted = new Uncommitted<Statement[] | undefined>();
  /** The number of durable calls, by the same lists. */
  readonly commits = new WeakMap<readonly Statement[], number>();
  readonly #migrations = new Migrations();
  #hasWaitedForClosing = false;
  hasMissedTable = false;
  /** The proxies have dropped calls, since too many came between two readings. */
  hasGaps = false;
  readonly #tap: CallTap;
  readonly #clock: RunClock;
  readonly #periods: { readonly fromNs: number; readonly calls: Statement[] | undefined }[] = [];

  constructor(tap: CallTap, clock: RunClock) {
    this.#tap = tap;
    this.#clock = clock;
  }

  /** The distinct calls that begin from now on go into this list, or into none. */
  collectIn(calls: Statement[] | undefined): void {
    this.#periods.push({ fromNs: this.#clock.nowNs(), calls });
  }

  /** Reads the proxies until the work has ended. */
  async during(work: Promise<unknown>): Promise<void> {
    let isOver = false;
    const ended = Promise.allSettled([work]).then(() => (isOver = true));
    while (!isOver) {
      await Promise.race([ended, this.#clock.sleep(READ_EVERY_MS)]);
      await this.#read();
    }
    await work;
  }

  /** Whether slow migrations have just ended, and no connection would notice a restart of the stores. */
  async mayCopyStores(): Promise<boolean> {
    const { connections } = await this.#read();
    if (!this.#migrations.areWorthCopy) return false;
    if (this.#hasWaitedForClosing) return connections === 0;
    this.#hasWaitedForClosing = true;
    const isUnused = async () => (await this.#read()).connections === 0;
    return (await until(this.#clock, isUnused, { withinMs: CLOSING_MS })) && this.#migrations.areWorthCopy;
  }

  async #read(): Promise<TapReading> {
    const reading = await this.#tap.read();
    const { ended, hasGaps } = reading;
    this.hasGaps ||= hasGaps;
    for (const call of ended) {
      this.hasMissedTable ||= call.error === 'missing-table';
      const { calls } = this.#periods.findLast(({ fromNs }) => fromNs <= call.startNs) ?? {};
      this.uncommitted.note(call, calls);
      this.#migrations.note(call);
      if (calls && call.isDurable) this.commits.set(calls, (this.commits.get(calls) ?? 0) + 1);
      const statement = calls && this.table.of(call);
      if (statement && !calls.includes(statement)) calls.push(statement);
    }
    return reading;
  }
}
