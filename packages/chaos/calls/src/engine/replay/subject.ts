import { groupsOf } from '@qflow/core';
import type { FollowUp, Pair, Subject, TwoItems } from '../../cases/subject.ts';
import { alone, type Entry, NotServed, type Read } from '../../instruments/harness/entry.ts';
import { callsOf } from '../../instruments/harness/reference.ts';
import { hasData, queriesOf } from '../../instruments/trace/call.ts';
import type { Outline } from '../../kinds/kind.ts';
import { type Exchange, isSuccess, type Write } from '../../plan/model/exchange.ts';
import { byRelevance, COPIES, type Copy, followUpsIn, type RequestPair } from '../../plan/request-pairs.ts';
import { queuedJobEntry } from '../entries/queued-job.ts';
import { cachedReadsOf } from './cached-reads.ts';
import { controlReplays, shortControlOf } from './controls.ts';
import { dataOf } from './data.ts';
import { otherEventsOf } from './other-events.ts';
import type { Replayable } from './replayable.ts';
import { Replayer } from './replayer.ts';

/** For each path. */
const MOST = { followUps: 3, searchedWrites: 20, heldReads: 2 };

/** For a path that fails its controls. */
interface Remedies {
  /** Given after one restart: whether each rewind now has another. */
  readonly restarts?: boolean;
  /** A read that still shows the write after a rewind drops out. */
  readonly dropsReads?: boolean;
}

/** Makes a subject of each path. Many share a read or a set-up, and the first to ask for one gets its cases. */
export class Subjects {
  readonly #recording: Replayable;
  readonly #replayer: Replayer;
  readonly #allReads: readonly Read[];
  readonly #dropsReads: boolean;
  readonly #owners = new Map<string, Write>();

  constructor(recording: Replayable, { restarts, dropsReads = false }: Remedies = {}) {
    this.#recording = recording;
    this.#replayer = new Replayer(
      recording,
      restarts ?? recording.instruments.application.requests.traffic?.restartOnRewind ?? false,
    );
    this.#allReads = this.#replayer.allReads();
    this.#dropsReads = dropsReads;
  }

  /** @param requestPairs lists of alternatives */
  of(sample: Write, requestPairs: readonly (readonly RequestPair[])[]): Subject {
    const name = sample.endpoint;
    const { exchanges = [sample] } = this.#recording.traffic.endpointOf(sample) ?? {};
    const replayer = this.#replayer;
    const entry = replayer.entryOf(sample);
    const scenario = alone(entry);
    const others = () => this.pairsOf(requestPairs);
    return {
      name,
      scenario,
      allReads: this.#allReads,
      noise: this.#recording.noise,
      verify: () => controlReplays(this.#recording, scenario, sample, this.#dropsReads ? replayer.drop : undefined),
      isVerifiedBy: shortControlOf(this.#recording, sample),
      async *pairs() {
        yield { names: [name, 'its duplicate'], origin: entry.origin, entries: [entry, entry], held: [0] };
        yield* others();
      },
      followUps: () => this.#followUpsOf(sample),
      readsBeside: () => readsBeside(this.#recording, sample).map((read) => replayer.readOf(read, sample)),
      cachedReads: () =>
        cachedReadsOf(this.#recording, sample)
          .filter(({ read }) => replayer.isKept(read))
          .map(({ read, keys }) => ({ entry: replayer.readOf(read, sample), keys })),
      queuedJob: (job) => queuedJobEntry(this.#recording.instruments, entry, sample.invocation, job),
      twoItems: () => this.#readsOfTwoItems(sample).map(([own, other]) => this.#twoItemsOf(sample, own, other)),
      read: () => this.#faultedRead(sample).map((read) => replayer.readOf(read, sample))[0],
      data: () => dataOf(this.#recording, replayer, sample),
      addUniqueIndex: (table, columns) => this.#recording.timeline.addUniqueIndex(table, columns),
      otherEvents: () => otherEventsOf(this.#recording, replayer, sample),
      firstUse: (plain) => {
        // A rewind brings back a first use that the stores decide on. One that the server remembers needs a restart.
        const [first, ...later] = exchanges.filter(isSuccess);
        const known = new Set([...later, ...callsOf(plain)].flatMap(({ touches }) => touches));
        const isOwn = (table: string): boolean => !known.has(table) && this.#owns(sample, `first use ${table}`);
        return { calls: first!.calls.filter(({ touches, isOfJob }) => !isOfJob && touches.some(isOwn)), tables: [] };
      },
    };
  }

  /** The reads that get cases with this write, from their recorded calls. */
  readsInOutlineOf(sample: Write): Pick<Outline, 'twoItems' | 'read'> {
    return {
      twoItems: this.#readsOfTwoItems(sample).map(([{ endpoint, calls }]) => ({ name: endpoint, calls })),
      read: this.#faultedRead(sample).flatMap(({ calls }) => calls.filter(hasData)),
    };
  }

  #owns(write: Write, shared: string): boolean {
    if (!this.#owners.has(shared)) this.#owners.set(shared, write);
    return this.#owners.get(shared) === write;
  }

  /** One for each path that follows that of this write. A paused test has no later request yet, so there it is the second. */
  #followUpsOf(write: Write): readonly FollowUp[] {
    const { traffic, paths } = this.#recording;
    const replayer = this.#replayer;
    const isPaused = write.test !== undefined;
    const titleOf = (one: Exchange): string => paths.of(one)?.title ?? one.endpoint;
    const all = traffic.exchanges
      .filter(traffic.isWrite)
      .filter((one) => isPaused || titleOf(one) === titleOf(write))
      .slice(0, MOST.searchedWrites)
      .flatMap((first) => followUpsIn(traffic, first))
      .filter(({ first, second }) => (!isPaused || second === write) && ![first, second].some(paths.isSkipped))
      .sort((one, other) => one.second.place - one.first.place - (other.second.place - other.first.place))
      .sort(byRelevance);
    return groupsOf(all, ({ first, second }) => `${titleOf(first)} ${titleOf(second)}`)
      .slice(0, MOST.followUps)
      .map(([{ first, second, isNew }]) => {
        const entries = [
          replayer.entryOf(first),
          isNew ? replayer.followerOf(second, first) : replayer.entryOf(second),
        ] as const;
        const names = [first.endpoint, `the next ${titleOf(second)}`] as const;
        return {
          names,
          entries,
          origin: entries[0].origin,
          afterFirst: entries[1].origin,
          held: [0],
        };
      });
  }

  #faultedRead(write: Write): readonly Exchange[] {
    const best = this.#recording.traffic.readsOf(write).filter(this.#replayer.isKept).slice(-1);
    return best.filter(({ endpoint }) => this.#owns(write, `faults ${endpoint}`));
  }

  /** The reads of a write, each with a recorded read of its endpoint for another item or user. */
  #readsOfTwoItems(write: Write): readonly (readonly [Exchange, Exchange])[] {
    const { traffic } = this.#recording;
    const addressOf = ({ invocation: { url, headers } }: Exchange) =>
      `${url} ${headers.authorization} ${headers.cookie}`;
    return traffic.readsOf(write).flatMap((own) => {
      if (!this.#replayer.isKept(own)) return [];
      const other = traffic.exchanges.find(
        (one) => one.endpoint === own.endpoint && isSuccess(one) && addressOf(one) !== addressOf(own),
      );
      return other && this.#owns(write, `races ${own.endpoint}`) ? [[own, other] as const] : [];
    });
  }

  #twoItemsOf(write: Write, own: Exchange, other: Exchange): TwoItems {
    const { instruments } = this.#recording;
    const replayer = this.#replayer;
    const ofOwn = replayer.readOf(own, write);
    const ofOther = replayer.readOf(other, write);
    const later = other.place > own.place ? ofOther : ofOwn;
    return {
      name: own.endpoint,
      subject: own.endpoint,
      async fresh() {
        const state = await later.origin.restore([ofOwn, ofOther]);
        const send = (entry: Entry) => () => instruments.requester.send(() => entry.invoke(state, 0));
        const read = send(ofOwn);
        return { words: state.words, held: read, read, readOther: send(ofOther) };
      },
    };
  }

  async *pairsOf(requestPairs: readonly (readonly RequestPair[])[]): AsyncIterable<Pair> {
    for (const candidates of requestPairs) {
      const readers: RequestPair[] = [];
      const requestPair = await this.#firstThatReplays(candidates, readers);
      // The first request takes away what the second needs, and may do so between two of its reads.
      for (const one of readers.slice(0, 1)) {
        const pair = this.#pairOf(one);
        yield { ...pair, names: [pair.names[0], `${pair.names[1]} without a write`], held: [1], isOfReader: true };
      }
      if (requestPair !== undefined) yield this.#pairOf(requestPair);
    }
  }

  /** @throws Untested unless replays of this partner repeat what it has done */
  control(partner: Write): Promise<void> {
    return controlReplays(this.#recording, alone(this.#replayer.entryOf(partner)), partner, () => undefined);
  }

  #pairOf({ first, second, why, isAtLimit }: RequestPair): Pair {
    const nameOf = (one: Exchange): string => this.#recording.paths.of(one)?.name ?? one.endpoint;
    const copy: string | undefined = COPIES[why as Copy];
    const one = nameOf(first);
    const other = copy === undefined ? nameOf(second) : `${copy}${isAtLimit ? ' at the limit' : ''}`;
    const entries = [this.#replayer.entryOf(first), this.#replayer.entryOf(second, first)] as const;
    return {
      names: [one, one === other ? `another ${other}` : other],
      first: one,
      origin: entries[0].origin,
      entries,
      held: copy === undefined ? [0, 1] : [0],
      isAtLimit,
    };
  }

  /**
   * The second request has to succeed, and to change something, without the first.
   * @param readers gets those before it whose second request succeeds, and only reads the tables of the first
   */
  async #firstThatReplays(
    candidates: readonly RequestPair[],
    readers: RequestPair[] = [],
  ): Promise<RequestPair | undefined> {
    const { instruments, paths } = this.#recording;
    const replayer = this.#replayer;
    for (const requestPair of candidates) {
      const { first, second } = requestPair;
      if ([first, second].some(paths.isSkipped)) continue;
      try {
        const { calls } = await instruments.requester.profileOf(replayer.entryOf(second, first));
        const writes = calls.some(({ isDurable }) => isDurable);
        if (!writes && (second.test === undefined || queriesOf(calls, first.writes).length < 2)) continue;
        await instruments.requester.profileOf(replayer.entryOf(first));
        if (writes) return requestPair;
        readers.push(requestPair);
      } catch (thrown) {
        if (!(thrown instanceof NotServed)) throw thrown;
      }
    }
    return undefined;
  }
}

/** The nearest reads that query its tables more than once. */
export function readsBeside({ traffic, paths }: Replayable, write: Write): readonly Exchange[] {
  const tables = traffic.tablesOf(write);
  const reads = traffic.exchanges
    .filter((one) => traffic.isRead(one) && !traffic.endpointOf(one) && !paths.isSkipped(one))
    .filter(({ calls }) => queriesOf(calls, tables).length > 1)
    .sort((one, other) => Math.abs(one.place - write.place) - Math.abs(other.place - write.place));
  return groupsOf(reads, ({ endpoint }) => endpoint)
    .slice(0, MOST.heldReads)
    .map(([nearest]) => nearest);
}
