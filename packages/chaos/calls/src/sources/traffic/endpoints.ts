import { groupsOf } from '../../effects/facts.ts';
import type { Obstacle } from '../../engine/untested.ts';
import { isSameTable } from '../../trace/point.ts';
import type { Exchange, Verdict } from './tape.ts';

/** Reads are looked for among so many requests on either side of a write. */
const NEAR = 40;

export interface Endpoint {
  readonly name: string;
  /** In the order of the recording. */
  readonly exchanges: readonly Exchange[];
  /** The first request that changes the most tables stands for all. Absent: none has changed any. */
  readonly sample: Write | undefined;
}

export type Write = Exchange & { readonly response: Verdict };

export const isSuccess = (exchange: Exchange): exchange is Write =>
  typeof exchange.response !== 'string' && exchange.response.status < 400;

/** The reason why no recorded request of an endpoint can stand for it. */
export function obstacleIn({ name, exchanges }: Endpoint): Obstacle {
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
  ).flatMap((same) => (same.length > exchanges.length / 2 ? same[0]! : []));

/** A recording, with the meaning of its requests. */
export class Traffic {
  readonly tape: readonly Exchange[];
  /** The cheapest first. */
  readonly endpoints: readonly Endpoint[];
  /** Endpoints that only query, although their method is POST. */
  readonly queries: readonly string[];
  readonly #writtenByReads: readonly string[];

  constructor(tape: readonly Exchange[]) {
    this.tape = tape;
    const changed = [...new Set(tape.flatMap(({ changes }) => changes.map(({ table }) => table)))];
    // Such a statement is like CREATE TABLE IF NOT EXISTS.
    const withoutEffect = writtenByMost(tape).filter((table) => !changed.some((one) => isSameTable(one, table)));
    this.#writtenByReads = [
      ...writtenByMost(tape.filter(({ isRead }) => isRead)),
      ...(changed.length > 0 ? withoutEffect : []),
    ];
    const groups = groupsOf(
      tape.filter(({ isRead }) => !isRead),
      ({ endpoint }) => endpoint,
    );
    const onlyQueries = (group: readonly Exchange[]): boolean =>
      group.some((one) => this.#onlyQueries(one)) &&
      group.every((one) => this.#onlyQueries(one) || (!isSuccess(one) && !one.gap && one.changes.length === 0));
    this.queries = groups.filter(onlyQueries).map(([first]) => first!.endpoint);
    const costOf = ({ sample }: Endpoint): number =>
      (sample?.tookMs ?? 0) / (sample !== undefined && (sample.commits > 1 || sample.hasChangedFiles) ? 4 : 1);
    this.endpoints = groups
      .filter((group) => !onlyQueries(group))
      .flatMap((group) => this.#endpointsOf(group))
      .sort((one, other) => costOf(one) - costOf(other));
  }

  endpointOf(exchange: Exchange): Endpoint {
    return this.endpoints.find(
      ({ exchanges }) => exchanges[0]!.endpoint === exchange.endpoint && exchanges.includes(exchange),
    )!;
  }

  readonly isWrite = (exchange: Exchange): exchange is Write =>
    isSuccess(exchange) && !exchange.isRead && exchange.changes.length > 0 && !this.queries.includes(exchange.endpoint);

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
    const near = this.tape
      .slice(Math.max(0, write.place - NEAR), write.place + NEAR)
      .filter(
        (one) => (one.isRead || this.queries.includes(one.endpoint)) && isSuccess(one) && one.response.status < 300,
      );
    const scoreOf = ({ touches, place }: Exchange): number =>
      tables.filter((table) => touches.some((one) => isSameTable(one, table))).length -
      Math.abs(place - write.place) / (NEAR + 1);
    const next = near.find(({ place }) => place > write.place) ?? [];
    const best = near.filter((one) => scoreOf(one) > 0).sort((one, other) => scoreOf(other) - scoreOf(one))[0] ?? [];
    return groupsOf([next, best].flat(), ({ endpoint }) => endpoint).map(([first]) => first!);
  }

  #isWrittenByReads(table: string): boolean {
    return this.#writtenByReads.some((one) => isSameTable(one, table));
  }

  #onlyQueries(exchange: Exchange): boolean {
    const { request, response, touches, writes, hasChangedFiles } = exchange;
    const isPlain =
      request.method === 'POST' &&
      typeof response !== 'string' &&
      response.status === 200 &&
      !response.reportsError &&
      !response.isPage;
    return (
      isPlain &&
      touches.length > 0 &&
      !hasChangedFiles &&
      writes.every((one) => this.#isWrittenByReads(one)) &&
      this.tablesOf(exchange).length === 0
    );
  }

  /** Requests to one path that share no table are different operations. */
  #endpointsOf(exchanges: readonly Exchange[]): readonly Endpoint[] {
    const { endpoint: name } = exchanges[0]!;
    if (exchanges.some(({ gap }) => gap)) return [{ name, exchanges, sample: undefined }];
    const writes = exchanges.filter(this.isWrite);
    const clean = writes.filter(({ response }) => !response.reportsError);
    const ranked = (clean.length > 0 ? clean : writes).sort(
      (one, other) => this.tablesOf(other).length - this.tablesOf(one).length,
    );
    const shares = (one: Exchange, other: Exchange): boolean =>
      this.tablesOf(one).some((table) => this.tablesOf(other).includes(table));
    const samples = ranked.slice(0, 1);
    for (const write of ranked)
      if (this.tablesOf(write).length > 0 && !samples.some((one) => shares(one, write))) samples.push(write);
    if (samples.length < 2) return [{ name, exchanges, sample: samples[0] }];
    return samples.map((sample) => ({
      name: `${name} [${this.tablesOf(sample)[0]}]`,
      exchanges: exchanges.filter((one) => (samples.find((other) => shares(one, other)) ?? samples[0]) === sample),
      sample,
    }));
  }
}
