import { groupsOf, type NonEmpty } from '@qflow/core';
import { isIdempotencyHeader } from '@qflow/protocols';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import type { Entry, Origin, Read, State, Written } from '../../instruments/harness/entry.ts';
import type { HttpRequest, HttpResponse } from '../../instruments/http/message.ts';
import { writtenBy } from '../../plan/effects.ts';
import type { Traffic } from '../../plan/endpoints.ts';
import { acknowledges, type Exchange, type Verdict, verdictOf } from '../../plan/model/exchange.ts';
import { addressOfRead, fieldsOf, type Invocation, lacksResponse } from '../../plan/model/invocation.ts';
import { idsIn, withNewIds } from '../../plan/model/new-ids.ts';
import { withRetryJob } from '../entries/deliveries.ts';
import { recordedEntry, sendRecorded } from '../entries/recorded.ts';
import { detectRedelivery, partsOfRequest, routeOf } from '../entries/webhooks.ts';
import { checkpointOrigin } from '../origins/checkpoint.ts';
import type { Replayable } from './replayable.ts';

const SUCCESS: Verdict = { status: 200, location: '', reportsError: false };

/** The read by which a test has followed a write: the one that it has sent most often before its next write. */
function pollAfter(write: Exchange, { exchanges, isRead }: Traffic): Exchange | undefined {
  const later = exchanges.slice(write.place + 1);
  const end = later.findIndex((one) => !one.isRead && !isRead(one));
  const ids = [...(write.ids?.values() ?? [])];
  const scoreOf = (same: NonEmpty<Exchange>): number =>
    same.length + Number(same[0].invocation.url.split(/[/?=&]/).some((part) => ids.includes(part))) / 2;
  return groupsOf(later.slice(0, end < 0 ? undefined : end).filter(isRead), ({ invocation }) =>
    addressOfRead(invocation),
  ).toSorted((one, other) => scoreOf(other) - scoreOf(one))[0]?.[0];
}

function kindOf(invocation: Invocation) {
  if (!lacksResponse(invocation)) return { kind: 'request' } as const;
  return {
    kind: 'call',
    bringsWork: invocation.kind === 'task' && Object.keys(fieldsOf(invocation)).length > 0,
    guessedAs: invocation.isGuessed ? invocation.name : undefined,
  } as const;
}

/** Turns recorded requests into entries. */
export class Replayer {
  readonly #recording: Replayable;
  readonly #restarts: boolean;
  readonly #entries = new Map<string, Entry>();
  /** By endpoint. */
  readonly #written = new Map<string, readonly Written[]>();
  readonly #dropped = new Set<string>();
  /** The response to the first write in each state. */
  readonly #responses = new WeakMap<State, HttpResponse>();

  /** @param restarts the processes are down during each rewind */
  constructor(recording: Replayable, restarts: boolean) {
    this.#recording = recording;
    this.#restarts = restarts;
  }

  /** No case sends the reads of this endpoint any more. */
  readonly drop = (endpoint: string): void => void this.#dropped.add(endpoint);

  readonly isKept = ({ endpoint }: Exchange): boolean => !this.#dropped.has(endpoint);

  /** Each distinct read, in rounds with one of every endpoint. A logout by GET would spoil the others. */
  allReads(): readonly Read[] {
    const { traffic, paths } = this.#recording;
    const removes = (one: Exchange): boolean =>
      one.changes.some(({ after }) => after === undefined) && traffic.isWrite(one);
    const reads = traffic.exchanges.filter((one) => traffic.isRead(one) && !paths.isSkipped(one) && !removes(one));
    const distinct = groupsOf(reads, ({ invocation }) => addressOfRead(invocation));
    return groupsOf(distinct, ([first]) => first.endpoint)
      .flatMap((all) =>
        all.map((same, round) => ({
          round,
          ...this.#readFrom(same[0]),
          touches: [...new Set(same.flatMap(({ touches }) => touches))],
        })),
      )
      .sort((one, other) => one.round - other.round || (one.name < other.name ? -1 : 1));
  }

  /** @param from the request before which it is sent */
  entryOf(exchange: Exchange, from = exchange): Entry {
    const key = `${exchange.place} ${from.place}`;
    return getOrInsert(this.#entries, key, () => this.#make(exchange, from));
  }

  /** A request on a row that `maker` adds. After a replay of that one, it names the new row. */
  followerOf(exchange: Exchange, { ids = new Map() }: Exchange): Entry {
    const original = this.entryOf(exchange);
    const follower: Entry = {
      ...original,
      original,
      follows: true,
      invoke: async (state, lane, options) => {
        const made = this.#responses.get(state);
        const request = made ? withNewIds(exchange.invocation, ids, idsIn(made)) : exchange.invocation;
        return { ...(await this.#make(exchange, exchange, request).invoke(state, lane, options)), entry: follower };
      },
    };
    return follower;
  }

  /** Sends other bytes from the state before this request. */
  variantOf(exchange: Exchange, request: HttpRequest): Entry {
    const sent = this.#make(exchange, exchange, request);
    const variant: Entry = {
      ...sent,
      original: this.entryOf(exchange),
      invoke: async (state, lane, options) => ({ ...(await sent.invoke(state, lane, options)), entry: variant }),
    };
    return variant;
  }

  readOf(read: Exchange, write: Exchange): Entry {
    const given = {
      name: read.endpoint,
      origin: this.#originOf(read),
      original: this.entryOf(write),
    };
    // A missing item is an answer too.
    const accepts = (response: HttpResponse) => response.status === 404 || acknowledges(SUCCESS, verdictOf(response));
    return recordedEntry(
      this.#recording.instruments,
      { kind: 'read', effect: 'read', ...given },
      read.invocation,
      accepts,
    );
  }

  #readFrom({ endpoint, invocation }: Exchange): Read {
    const invoke = () => sendRecorded(this.#recording.instruments, invocation);
    return { name: endpoint, address: addressOfRead(invocation), invoke };
  }

  /** For a read whose response cases compare. */
  #comparedReadFrom(read: Exchange): Read {
    return {
      ...this.#readFrom(read),
      written: this.#writtenAt(read),
      isHabit: this.#recording.isHabit(read),
      isDropped: () => !this.isKept(read),
    };
  }

  /** In another state a request may take another path of its endpoint. */
  #writtenAt({ endpoint }: Exchange): readonly Written[] {
    const { traffic, instruments } = this.#recording;
    return getOrInsert(this.#written, endpoint, () => {
      const all = traffic.exchanges.filter((one) => one.endpoint === endpoint);
      return writtenBy(all, instruments.stores.hasDatabase);
    });
  }

  #make(exchange: Exchange, from: Exchange, request: HttpRequest = exchange.invocation): Entry {
    const { instruments, traffic, paths } = this.#recording;
    const { endpoint: name, invocation } = exchange;
    const { exchanges = [] } = traffic.endpointOf(exchange) ?? {};
    const { sample, title = name } = paths.nearestTo(exchange) ?? {};
    const usual = traffic.isWrite(exchange) ? exchange.response : (sample?.response ?? SUCCESS);
    const reads = traffic.readsOf(exchange);
    const isKnown =
      exchange.before === from.before && traffic.isWrite(exchange) && this.#recording.hasShownAll?.(exchange);
    const given = {
      ...kindOf(invocation),
      name,
      test: exchange.test,
      path: { title, id: paths.of(exchange)?.id },
      effect: request.method === 'DELETE' ? 'delete' : 'write',
      origin: this.#originOf(from),
      isRetried: Object.keys(request.headers).some(isIdempotencyHeader),
      hasJobs: sample === undefined || exchanges.some((one) => one.hasJobs),
      silentMs: exchanges.reduce((most, { silentMs = 0 }) => Math.max(most, silentMs), 0),
      isOfOtherActor: invocation.actor !== undefined,
      redelivery: invocation.isRedelivered
        ? 'declared'
        : detectRedelivery(
            instruments.application,
            [routeOf(request.method, request.url), name],
            partsOfRequest(request),
          ),
      reads: reads.map((read) => this.#comparedReadFrom(read)),
      written: this.#writtenAt(exchange),
      isQuery: exchange.isRead,
      replay: isKnown ? exchange : undefined,
    } as const;
    const { refused } = instruments.application.requests;
    const accepts = (response: HttpResponse) => acknowledges(usual, verdictOf(response, refused));
    const polled = given.hasJobs && [exchange, ...exchanges].find((one) => one.ids && pollAfter(one, traffic));
    const poll = polled && pollAfter(polled, traffic);
    return recordedEntry(instruments, given, withRetryJob(request, exchange.changes), accepts, (response, state) => {
      if (!this.#responses.has(state)) this.#responses.set(state, response);
      if (!poll || paths.isSkipped(poll)) return {};
      return { progress: () => sendRecorded(instruments, withNewIds(poll.invocation, polled.ids!, idsIn(response))) };
    });
  }

  #originOf({ before, hasChangedFiles }: Exchange): Origin {
    const { instruments, timeline, reset } = this.#recording;
    return checkpointOrigin(instruments, timeline, before, {
      restarts: this.#restarts,
      hasFiles: hasChangedFiles,
      reset,
    });
  }
}
