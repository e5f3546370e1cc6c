import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { canSend, type ItemOperation, type Reply, type Use, useOf } from '@qflow/systems';
import { type Fact, factOfRead, factsOf, sharedBy, sharedFactsOf, withNewRows } from '../effects/facts.ts';
import type { Names } from '../effects/fields.ts';
import { filesIn } from '../state/files.ts';
import type { Stores } from '../state/stores.ts';
import { isSameTable } from '../trace/point.ts';
import type { Recorder } from '../trace/recorder.ts';
import type { Deferral } from './deferral.ts';
import type { Processes } from './processes.ts';
import type { Operation, Recorded } from './recorded.ts';
import type { Requester } from './requester.ts';
import type { Words } from './words.ts';

export interface Request {
  readonly operation: Operation;
  /** The read of the first request's item, in place of a write. */
  readonly isRead?: true;
  /** `shared`: that of the first request. `existing`: that of the last operation of the prefix. Absent: its own. */
  readonly key?: 'shared' | 'existing';
  readonly value?: 'shared';
  /** It takes fields of the first request's response. */
  readonly follows?: true;
}

/** One or two requests on an item that has been through the operations of the prefix. */
export interface Scenario {
  readonly prefix: readonly ItemOperation[];
  readonly requests: readonly Request[];
  /** The item is read first, so that caches hold it. */
  readonly isCached?: true;
  /** The second request has an item of its own, which shares only so many operations of the prefix. */
  readonly sharedPrefix?: number;
  /** Makes a fresh deployment before each run. */
  readonly deploy?: () => Promise<void>;
}

export interface Instruments {
  readonly requester: Requester;
  readonly recorder: Recorder;
  readonly stores: Stores;
  readonly processes: Processes;
  readonly deferral: Deferral;
  /** Without a cache, recorded reads only grade a difference of the stores. So they wait until a case has one. */
  readonly sparesReads: boolean;
}

export const recordedIn = ({ requests }: Scenario): Recorded | undefined => requests[0]!.operation.recorded;

export const LETTERS = ['A', 'B'] as const;

/** One run of a scenario, on a fresh item or from the checkpoint of its first request. */
export class Execution {
  readonly words: Words;
  /** The latest to each request. */
  readonly replies: (Reply | undefined)[] = [];
  readonly #instruments: Instruments;
  readonly #scenario: Scenario;
  readonly #prefix: readonly Use[];
  readonly #otherPrefix: readonly Use[];
  readonly #wordsOfPrefix: Words;
  /** The files that the prefix has made. */
  #files: readonly string[] = [];
  #names: Names;
  readonly #uses: Use[] = [];
  /** The newest record that can be read before any request has run. */
  readonly #readable: Use | undefined;

  /** @throws NotServed */
  static async begin(instruments: Instruments, scenario: Scenario): Promise<Execution> {
    const { requester, stores, recorder, processes } = instruments;
    for (const { operation } of scenario.requests) await requester.profileOf(operation);
    await instruments.deferral.finish();
    await scenario.deploy?.();
    await recordedIn(scenario)?.rewind();
    const words = requester.newWords();
    const listFiles = () => (scenario.isCached ? filesIn(processes.dataDirectories) : []);
    const earlier = new Set(listFiles());
    const prefix = await requester.prepare(scenario.prefix, words, undefined, scenario.requests[0]!.operation);
    const { sharedPrefix } = scenario;
    const other =
      sharedPrefix === undefined
        ? prefix
        : await requester.prepare(scenario.prefix, words, prefix.slice(0, sharedPrefix));
    const execution = new Execution(instruments, scenario, words, prefix, other);
    execution.#files = listFiles().filter((file) => !earlier.has(file));
    if (scenario.isCached) await execution.#read();
    await recorder.begin();
    await stores.mark();
    return execution;
  }

  private constructor(
    instruments: Instruments,
    scenario: Scenario,
    words: Words,
    prefix: readonly Use[],
    other: readonly Use[],
  ) {
    this.#names = words;
    this.#wordsOfPrefix = words.copy();
    this.#otherPrefix = other.filter((use) => !prefix.includes(use));
    this.words = words;
    this.#instruments = instruments;
    this.#scenario = scenario;
    this.#prefix = prefix;
    for (const [index, { operation, key: whose, value }] of scenario.requests.entries()) {
      const [first] = this.#uses;
      const label = scenario.requests.length === 1 ? 'value' : LETTERS[index]!;
      const key = whose === undefined ? words.key(label) : (whose === 'shared' ? first : prefix.at(-1))!.key;
      this.#uses.push(
        useOf(
          operation,
          key,
          value === 'shared' ? first!.value : words.value(key, label),
          (index === 0 ? prefix : other).at(-1),
        ),
      );
    }
    this.#readable = [...prefix, this.#uses[0]!].findLast((use) => canSend(use, 'read'));
  }

  /** Another run on the same item, once the stores are as they were before this one. */
  async again(): Promise<Execution> {
    const { recorder, stores } = this.#instruments;
    await recorder.begin();
    await stores.mark();
    const other = [...this.#prefix, ...this.#otherPrefix];
    return new Execution(this.#instruments, this.#scenario, this.#wordsOfPrefix.copy(), this.#prefix, other);
  }

  /** The second request goes to the second server, where there is one. A request that is sent again is an exact repeat. */
  async send(index: number): Promise<Reply> {
    const { requester } = this.#instruments;
    const { operation, isRead, follows } = this.#scenario.requests[index]!;
    const [first, own] = [this.#uses[0]!, this.#uses[index]!];
    const use = isRead ? this.#readable! : follows ? useOf(operation, own.key, own.value, first) : own;
    const reply = await requester.send(use, isRead ? 'read' : 'write', index);
    if (!isRead) this.#uses[index] = reply.use;
    this.replies[index] = reply;
    return reply;
  }

  /** Waits for the work of these requests. Default: of all. */
  rest(indices = [0, 1], isPlain = false): Promise<void> {
    const writes = indices.filter((index) => !this.#scenario.requests[index]?.isRead);
    return this.#instruments.requester.rest(
      writes.flatMap((index) => this.replies[index] ?? []),
      isPlain,
    );
  }

  /** The effect so far. The reads come last, since they may fill caches. */
  async observe(): Promise<readonly Fact[]> {
    return [...(await this.observeStores()), ...(await this.#read())];
  }

  async observeStores(): Promise<readonly Fact[]> {
    const { stores, requester, deferral } = this.#instruments;
    await deferral.finish();
    const changes = await stores.changes();
    // A row that the background writes in some runs must not take the name of an id from the request's own row.
    const tables = [...new Set(requester.usualCalls.flatMap(({ writes }) => writes))];
    const own = changes.filter(({ table }) => tables.some((one) => isSameTable(one, table)));
    const rows = new Map([changes, own].flatMap((some) => [...withNewRows(this.words, some).rows!]));
    const { nameOf, times } = this.words;
    this.#names = { nameOf, times, rows, isRewound: recordedIn(this.#scenario) !== undefined };
    const stored = factsOf(changes, this.#names, stores.foreignKeys);
    return [...stored, ...(this.#uses.length > 1 ? sharedFactsOf(stored) : [])];
  }

  /** The bodies of the acknowledged writes, with the ids as the last `observe` has named them. */
  responses(): readonly Fact[] {
    const { requests } = this.#scenario;
    const facts = this.replies.flatMap((reply, index) =>
      reply?.kind === 'accepted' && !requests[index]!.isRead
        ? factOfRead(`the response to ${requests[index]!.operation.name} ${LETTERS[index]}`, reply, this.#names)
        : [],
    );
    return facts.length < 2
      ? facts
      : [...facts, { kind: 'shared', subject: 'the two responses', owner: '', fields: sharedBy(facts) }];
  }

  /** The names of the item's files that are gone. */
  async removedFiles(): Promise<readonly string[]> {
    const files = (await recordedIn(this.#scenario)?.removedFiles()) ?? this.#files.filter((file) => !existsSync(file));
    return files.map((file) => this.words.labelled(basename(file)));
  }

  async #read(): Promise<readonly Fact[]> {
    const { requester } = this.#instruments;
    const nameFor = (use: Use, index: number): string =>
      this.#uses.length > 1 ? `${use.operation.name} ${LETTERS[index]}` : `the new ${use.operation.name}`;
    const all = [
      ...this.#prefix.map((use) => ({ use, name: use.operation.name })),
      ...this.#otherPrefix.map((use) => ({ use, name: `the other ${use.operation.name}` })),
      ...this.#uses.flatMap((use, index) =>
        this.#scenario.requests[index]!.isRead ? [] : { use, name: nameFor(use, index) },
      ),
    ];
    const facts: Fact[] = [];
    for (const [place, { use, name }] of all.entries()) {
      const { read, subject, once } = use.operation;
      const isInherited =
        subject !== use.operation.name && all.slice(0, place).some((one) => one.use.operation.read === read);
      for (const [server, node] of canSend(use, 'read') && !isInherited ? requester.servers.entries() : []) {
        facts.push(
          await this.#factOf(`the read of ${name}${server === 0 ? '' : ` at ${node.name}`}`, () =>
            requester.send(use, 'read', server),
          ),
        );
      }
      const counting = once?.ask === undefined ? 'read' : 'count';
      if (once === undefined || !canSend(use, counting)) continue;
      const { outcome, status } = await requester.send(use, counting);
      const counted = { status: outcome.type === 'ok' ? 200 : status, body: { [ONCE]: outcome.exchange?.count ?? 0 } };
      facts.push(factOfRead(`the count of ${name}`, counted, this.#names));
    }
    if (this.#instruments.sparesReads) return facts;
    const recorded = this.#scenario.requests.flatMap(({ operation }) => [...(operation.recorded?.reads ?? [])]);
    for (const [name, send] of new Map(recorded))
      facts.push(await this.#factOf(name, () => send(requester.servers[0]!, requester.timeoutMs)));
    return facts;
  }

  async #factOf(subject: string, read: () => Promise<Pick<Reply, 'status' | 'body'>>): Promise<Fact> {
    const { recorder } = this.#instruments;
    const from = recorder.trace.length;
    const reply = await recorder.during(read);
    await recorder.rest(0);
    const touches = recorder.trace
      .slice(from)
      .flatMap((call) => (call.kind === 'read' && !call.isPoll ? call.touches : []));
    return { touches, ...factOfRead(subject, reply, this.#names) };
  }
}

/** The field that holds the count of the promise `once`. */
export const ONCE = 'entries of "once"';
