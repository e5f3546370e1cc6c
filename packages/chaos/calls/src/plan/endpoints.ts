import { groupsOf, type NonEmpty } from '@qflow/core';
import { withStars } from '../instruments/http/routes.ts';
import { isSameTable } from '../instruments/trace/call.ts';
import { type Exchange, isSuccess, reportsFailure, type Write } from './model/exchange.ts';
import { mayOnlyQuery } from './model/invocation.ts';
import type { UntestedReason } from './model/untested.ts';

/** Reads are looked for among so many requests on either side of a write. */
const NEAR = 40;

export interface Endpoint {
  readonly name: string;
  /** In the order of the recording. */
  readonly exchanges: readonly Exchange[];
  /** The requests that can stand for a path. */
  readonly writes: readonly Write[];
}

/** The reason why no recorded request of an endpoint can stand for it. */
export function untestedReasonIn({ name, exchanges }: Endpoint): UntestedReason {
  const { gap } = exchanges.find((one) => one.gap) ?? {};
  if (gap !== undefined) return { cause: 'unseen', unseen: { operation: name, ...gap } };
  const successes = exchanges.filter(isSuccess);
  if (successes.length > 0) return { cause: successes.some((one) => one.hasChangedFiles) ? 'only-files' : 'no-change' };
  const responses = exchanges.map(({ response }) => response);
  const cause = responses.find((one) => one === 'stream' || one === 'too-large');
  if (cause !== undefined) return { cause };
  return {
    cause: 'never-succeeded',
    statuses: [...new Set(responses.flatMap((one) => (typeof one === 'string' ? [] : one.status)))],
  };
}

const writtenByMost = (exchanges: readonly Exchange[]): readonly string[] =>
  groupsOf(
    exchanges.flatMap(({ writes }) => writes),
    String,
  ).flatMap((same) => (same.length > exchanges.length / 2 ? same[0] : []));

/** Exchanges in their order, with their meaning. */
export class Traffic {
  readonly exchanges: readonly Exchange[];
  /** By name. */
  readonly endpoints: readonly Endpoint[];
  /** Endpoints that only query, although their method is POST. */
  readonly queries: readonly string[];
  readonly #exceedsRead: (exchange: Exchange) => boolean;
  readonly #isNeeded: (write: Write) => boolean;
  readonly #writtenByReads: readonly string[];

  /**
   * @param exceedsRead whether a request writes, whatever its method says
   * @param isNeeded whether a write that reports an error takes a path, although others of its endpoint report none
   */
  constructor(
    exchanges: readonly Exchange[],
    exceedsRead: (exchange: Exchange) => boolean,
    isNeeded = (_: Write) => false,
  ) {
    this.exchanges = exchanges;
    this.#isNeeded = isNeeded;
    this.#exceedsRead = exceedsRead;
    const writingReads = new Set(
      exchanges.flatMap((one) => (one.isRead && isSuccess(one) && exceedsRead(one) ? one.endpoint : [])),
    );
    const onlyReads = ({ isRead, endpoint }: Exchange): boolean => isRead && !writingReads.has(endpoint);
    const changed = [...new Set(exchanges.flatMap(({ changes }) => changes.map(({ table }) => table)))];
    // Such a statement is like CREATE TABLE IF NOT EXISTS.
    const withoutEffect = writtenByMost(exchanges).filter((table) => !changed.some((one) => isSameTable(one, table)));
    this.#writtenByReads = [
      ...writtenByMost(exchanges.filter(onlyReads)),
      ...(changed.length > 0 ? withoutEffect : []),
    ];
    const groups = groupsOf(
      exchanges.filter((one) => !onlyReads(one)),
      ({ endpoint }) => endpoint,
    );
    const onlyQueries = (group: readonly Exchange[]): boolean =>
      group.some((one) => this.#onlyQueries(one)) &&
      group.every((one) => this.#onlyQueries(one) || (!isSuccess(one) && !one.gap && one.changes.length === 0));
    this.queries = groups.filter(onlyQueries).map(([first]) => first.endpoint);
    this.endpoints = groups
      .filter((group) => !onlyQueries(group))
      .map((group) => this.#endpointFrom(group))
      .sort((one, other) => (withStars(one.name) < withStars(other.name) ? -1 : 1));
  }

  /** Undefined for a read. */
  endpointOf({ endpoint }: Exchange): Endpoint | undefined {
    return this.endpoints.find(({ name }) => name === endpoint);
  }

  readonly isWrite = (exchange: Exchange): exchange is Write =>
    isSuccess(exchange) &&
    (!exchange.isRead || this.#exceedsRead(exchange)) &&
    exchange.changes.length > 0 &&
    !this.queries.includes(exchange.endpoint);

  /** A GET that also writes still shows the state. A borrowed one would only hide the columns that it changes. */
  readonly isRead = (exchange: Exchange): boolean =>
    (exchange.isRead || this.queries.includes(exchange.endpoint)) &&
    !exchange.isBorrowed &&
    isSuccess(exchange) &&
    exchange.response.status < 300;

  /** The tables that it has changed, beside those that most reads change too, such as the last use of a token. */
  tablesOf({ changes }: Exchange): readonly string[] {
    const tables = new Set(
      changes.flatMap(({ table, expires, isOfQueueLibrary }) => (expires || isOfQueueLibrary ? [] : table)),
    );
    return [...tables].filter((table) => !this.#isWrittenByReads(table)).sort();
  }

  /** The recorded reads that most likely show a write: the next one, which a cache may serve, and the nearest that queries most of its tables. */
  readsOf(write: Exchange): readonly Exchange[] {
    const tables = this.tablesOf(write);
    const near = this.exchanges
      .slice(Math.max(0, write.place - NEAR), write.place + NEAR)
      .filter((one) => this.isRead(one) && !(write.isRead && this.isWrite(one)));
    const scoreOf = ({ touches, place }: Exchange): number =>
      tables.filter((table) => touches.some((one) => isSameTable(one, table))).length -
      Math.abs(place - write.place) / (NEAR + 1);
    const next = near.find(({ place }) => place > write.place) ?? [];
    const best = near.filter((one) => scoreOf(one) > 0).sort((one, other) => scoreOf(other) - scoreOf(one))[0] ?? [];
    return groupsOf([next, best].flat(), ({ endpoint }) => endpoint).map(([first]) => first);
  }

  #isWrittenByReads(table: string): boolean {
    return this.#writtenByReads.some((one) => isSameTable(one, table));
  }

  #onlyQueries(exchange: Exchange): boolean {
    const { invocation, response, touches, writes, hasChangedFiles } = exchange;
    const isPlain =
      mayOnlyQuery(invocation) &&
      typeof response !== 'string' &&
      response.status === 200 &&
      !response.reportsError &&
      !response.isPage;
    return (
      isPlain &&
      touches.length > 0 &&
      !hasChangedFiles &&
      !this.#exceedsRead(exchange) &&
      writes.every((one) => this.#isWrittenByReads(one)) &&
      this.tablesOf(exchange).length === 0
    );
  }

  #endpointFrom(exchanges: NonEmpty<Exchange>): Endpoint {
    const writes = exchanges.some(({ gap }) => gap) ? [] : exchanges.filter(this.isWrite);
    const hasClean = !writes.every(reportsFailure);
    const kept = writes.filter((one) => !hasClean || !reportsFailure(one) || this.#isNeeded(one));
    return { name: exchanges[0].endpoint, exchanges, writes: kept };
  }
}
