import { basename } from 'node:path';
import { type Fact, factOfRead, factsOf, sharedBy, sharedFactsOf, withNewRows } from '../effects/facts.ts';
import type { Names } from '../effects/fields.ts';
import { isError } from '../effects/status.ts';
import { isSameTable } from '../trace/call.ts';
import type { Entry, Reply, Scenario, State } from './entry.ts';
import type { Instruments } from './instruments.ts';
import { type OutsideCalls, Unanswered } from './outside-calls.ts';
import { readsOf, without } from './reads.ts';
import type { Words } from './words.ts';

export const LETTERS = ['A', 'B'] as const;

const nameOfResponse = ({ name }: Entry, lane: number): string => `the response to ${name} ${LETTERS[lane]}`;

/** The responses of a request and its duplicate, with each in the lane of the other. */
export const withLanesSwapped = (responses: readonly Fact[], entry: Entry): readonly Fact[] =>
  responses.map((fact) => {
    const lane = [0, 1].find((one) => fact.subject === nameOfResponse(entry, one));
    return lane === undefined ? fact : { ...fact, subject: nameOfResponse(entry, 1 - lane) };
  });

const CHANGED_BY_READS = 'several reads make that change too, so it is not compared where they are sent';

/** One run of a scenario. */
export class Execution {
  readonly words: Words;
  /** The latest to each entry. */
  readonly replies: (Reply | undefined)[] = [];
  readonly hasReads: () => boolean;
  readonly #instruments: Instruments;
  readonly #scenario: Scenario;
  readonly #state: State;
  readonly #missed: ReturnType<OutsideCalls['begin']>;
  #names: Names;

  /** @throws NotServed */
  static async begin(instruments: Instruments, scenario: Scenario, hasReads = () => true): Promise<Execution> {
    const { origin, entries } = scenario;
    for (const entry of entries) await instruments.requester.profileOf(entry);
    await instruments.deferral.finish();
    const missed = instruments.outside.begin();
    const execution = new Execution(instruments, scenario, await origin.restore(entries), hasReads, missed);
    if (origin.isCached) await execution.#read();
    return execution.fromNow();
  }

  private constructor(
    instruments: Instruments,
    scenario: Scenario,
    state: State,
    hasReads: () => boolean,
    missed = instruments.outside.begin(),
  ) {
    this.#names = this.words = state.words;
    this.#instruments = instruments;
    this.#scenario = scenario;
    this.#state = state;
    this.hasReads = hasReads;
    this.#missed = missed;
  }

  /** Its calls and its effect count from here. */
  async fromNow(): Promise<this> {
    await this.#instruments.recorder.begin();
    await this.#instruments.stores.mark();
    return this;
  }

  /** Another run, once the stores are as they were before this one. */
  again(): Promise<Execution> {
    const state = this.#state.again?.() ?? this.#state;
    return new Execution(this.#instruments, this.#scenario, state, this.hasReads).fromNow();
  }

  /** The latest reply to an entry that this run has sent. */
  replyTo(lane = 0): Reply {
    const reply = this.replies[lane];
    if (reply === undefined) throw new TypeError(`entry ${lane} has not been sent`);
    return reply;
  }

  readonly send = (lane = 0): Promise<Reply> => this.#send(lane, true);

  /** For a race or a fault, which the retries of a task must outlast. Where the reply `comesAgain`, `send` has to follow. */
  readonly sendWithoutRetries = (lane = 0): Promise<Reply> => this.#send(lane, false);

  async #send(lane: number, retries: boolean): Promise<Reply> {
    const entry = this.#scenario.entries[lane]!;
    const reply = await this.#instruments.requester.send(() => entry.invoke(this.#state, lane, { retries }), isError);
    this.replies[lane] = reply;
    return reply;
  }

  /** Invokes an entry, and waits for its work. */
  async complete(lane = 0, isPlain = false): Promise<Reply> {
    const reply = await this.send(lane);
    await this.rest([lane], isPlain);
    return reply;
  }

  /** Waits for the work of these entries. Default: of all. */
  rest(lanes = [0, 1], isPlain = false): Promise<void> {
    const writes = lanes.flatMap((lane) => this.replies[lane] ?? []).filter(({ entry }) => entry.effect !== 'read');
    return this.#instruments.requester.rest(writes, isPlain);
  }

  /** The effect so far. The reads come last, since they may fill caches. */
  async observe(): Promise<readonly Fact[]> {
    return [...(await this.observeStores()), ...(await this.#read())];
  }

  /** The same, also where its scenario has had no need for reads so far. */
  async observeWithReads(): Promise<readonly Fact[]> {
    return [...(await this.observeStores()), ...(await this.#read(true))];
  }

  /** @throws Unanswered, so that no such run becomes a reference */
  async observeStores(): Promise<readonly Fact[]> {
    const { stores, requester, deferral, log } = this.#instruments;
    const { origin, entries } = this.#scenario;
    await deferral.finish();
    const missed = this.#missed();
    if (missed !== undefined) throw new Unanswered(missed);
    const changes = await stores.changes();
    // A row that the background writes in some runs must not take the name of an id from the request's own row.
    const tables = [...new Set(requester.usualCalls.flatMap(({ writes }) => writes))];
    const own = changes.filter(({ table }) => tables.some((one) => isSameTable(one, table)));
    const rows = new Map([changes, own].flatMap((some) => [...withNewRows(this.words, some).rows!]));
    const { nameOf, times } = this.words;
    this.#names = { nameOf, times, rows, isRewound: origin.isRewound === true };
    const { written, hidden } = readsOf(this.#scenario);
    for (const { table, column } of hidden) log.leaveOut(`the column ${table}.${column}`, CHANGED_BY_READS);
    const stored = without(factsOf(changes, this.#names, stores.foreignKeys), written);
    return [...stored, ...(entries.length > 1 ? sharedFactsOf(stored) : [])];
  }

  /** The bodies of the acknowledged writes, with the ids as the last `observe` has named them. */
  responses(): readonly Fact[] {
    const facts = this.replies.flatMap((reply, lane) =>
      reply?.outcome === 'accepted' && reply.entry.effect !== 'read'
        ? factOfRead(nameOfResponse(reply.entry, lane), reply, this.#names)
        : [],
    );
    return facts.length < 2
      ? facts
      : [...facts, { kind: 'shared', subject: 'the two responses', owner: '', fields: sharedBy(facts) }];
  }

  /** The names of the state's files that are gone. */
  async removedFiles(): Promise<readonly string[]> {
    return (await this.#state.removedFiles()).map((file) => this.words.labelled(basename(file)));
  }

  async #read(isWanted = this.hasReads()): Promise<readonly Fact[]> {
    const { requester, recorder } = this.#instruments;
    if (!isWanted) return [];
    const facts: Fact[] = [];
    for (const { name, isCount, invoke } of [...(this.#state.reads?.() ?? []), ...readsOf(this.#scenario).sent]) {
      const from = recorder.trace.length;
      const reply = await requester.send(invoke);
      await recorder.rest(0);
      const queries = recorder.trace.slice(from).filter(({ kind, isPoll }) => kind === 'read' && !isPoll && !isCount);
      facts.push({ touches: queries.flatMap(({ touches }) => touches), ...factOfRead(name, reply, this.#names) });
    }
    return facts;
  }
}
