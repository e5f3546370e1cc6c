import { existsSync } from 'node:fs';
import { canSend, type Use, useOf } from '@qflow/systems';
import { ONCE } from '../../instruments/effects/facts.ts';
import {
  type Entry,
  NotServed,
  type Origin,
  type Read,
  type Reply,
  type State,
} from '../../instruments/harness/entry.ts';
import { LETTERS } from '../../instruments/harness/execution.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Words } from '../../instruments/harness/words.ts';
import { filesIn } from '../../instruments/state/files.ts';
import { httpStatus } from '../entries/http.ts';
import { type ItemEntry, sendUse } from '../entries/operation.ts';
import { deployAnew, deploymentOrigin } from './deployment.ts';

interface Options {
  readonly isCached?: boolean;
  /** A second write has an item of its own, which shares only so many operations of the prefix. */
  readonly sharedPrefix?: number;
}

/** Takes a fresh item through the operations of a prefix. */
export function itemOrigin(instruments: Instruments, prefix: readonly ItemEntry[], options: Options = {}): Origin {
  const { run, requester, processes } = instruments;
  const { isCached = false, sharedPrefix } = options;
  const listFiles = () => (isCached ? filesIn(processes.dataDirectories) : []);
  return {
    isCached,
    makesItem: prefix.length > 0,
    fresh: () => deploymentOrigin(instruments, itemOrigin(instruments, prefix, { sharedPrefix: 0 })),
    renew: run.cluster.firstStart && (() => deployAnew(instruments)),
    async restore(entries: readonly ItemEntry[]) {
      const words = requester.newWords();
      const earlier = new Set(listFiles());
      const own = await prepare(instruments, prefix, words, undefined, entries[0]);
      const isApart = sharedPrefix !== undefined && entries.length > 1 && entries[1]!.effect !== 'read';
      const other = isApart ? await prepare(instruments, prefix, words, own.slice(0, sharedPrefix)) : own;
      return new Item(instruments, entries, {
        words,
        own,
        other,
        files: listFiles().filter((one) => !earlier.has(one)),
      });
    },
  };
}

export function newUse({ operation }: ItemEntry, words: Words, label: string, after?: Use): Use {
  const key = words.key(label);
  return useOf(operation, key, words.value(key, label), after);
}

/**
 * @param shared the first uses of another item, which this one branches off from
 * @param next the entry that will follow. The job of the last one waits where that needs it
 * @throws NotServed
 */
export async function prepare(
  instruments: Instruments,
  prefix: readonly ItemEntry[],
  words: Words,
  shared?: readonly Use[],
  next?: Entry,
): Promise<readonly Use[]> {
  const { requester, recorder, deferral } = instruments;
  const uses = [...(shared ?? [])];
  for (const entry of prefix) await requester.profileOf(entry);
  await deferral.finish();
  for (const entry of prefix.slice(uses.length)) {
    const follower = prefix[uses.length + 1] ?? next;
    const gate =
      follower?.kind === 'operation' && follower.parent === entry ? requester.gateBefore(follower) : undefined;
    const use = newUse(entry, words, `${shared ? 'other ' : ''}${entry.name}`, uses.at(-1));
    const send = () => requester.send(() => sendUse(instruments, entry, use, 'write'));
    await recorder.begin();
    const reply = await (gate === undefined ? send() : deferral.send(gate, await requester.profileOf(entry), send));
    if (!reply.isWhole) throw new NotServed(reply);
    uses.push(reply.use);
    if (gate !== undefined) continue;
    await deferral.finish();
    await requester.rest([reply], true);
    if (entry.isAwaited) await reply.untilShown?.();
  }
  return uses;
}

/** The uses that have made the item of each lane, and their files. */
interface Made {
  readonly words: Words;
  readonly own: readonly Use[];
  readonly other: readonly Use[];
  readonly files: readonly string[];
}

export class Item implements State {
  readonly words: Words;
  readonly #instruments: Instruments;
  readonly #entries: readonly ItemEntry[];
  readonly #made: Made;
  readonly #uses: Use[] = [];
  /** The newest record that can be read before any entry has run. */
  readonly #readable: Use | undefined;

  constructor(instruments: Instruments, entries: readonly ItemEntry[], made: Made) {
    const { own, other } = made;
    [this.#instruments, this.#entries, this.#made, this.words] = [instruments, entries, made, made.words.copy()];
    for (const [lane, { operation, key: whose, value: isShared }] of entries.entries()) {
      const [first] = this.#uses;
      const label = entries.length === 1 ? 'value' : LETTERS[lane]!;
      const key = whose === undefined ? this.words.key(label) : (whose === 'shared' ? first : own.at(-1))!.key;
      const value = isShared ? first!.value : this.words.value(key, label);
      this.#uses.push(useOf(operation, key, value, (lane === 0 ? own : other).at(-1)));
    }
    const written = entries[0]!.effect === 'read' ? own : [...own, this.#uses[0]!];
    this.#readable = written.findLast((use) => canSend(use, 'read'));
  }

  async send(lane: number): Promise<Reply> {
    const entry = this.#entries[lane]!;
    const own = this.#uses[lane]!;
    if (entry.effect === 'read') return sendUse(this.#instruments, entry, this.#readable!, 'read', lane);
    const use = entry.follows ? useOf(entry.operation, own.key, own.value, this.#uses[0]) : own;
    const reply = await sendUse(this.#instruments, entry, use, 'write', lane);
    this.#uses[lane] = reply.use;
    return reply;
  }

  again(): Item {
    return new Item(this.#instruments, this.#entries, this.#made);
  }

  async removedFiles(): Promise<readonly string[]> {
    return this.#made.files.filter((file) => !existsSync(file));
  }

  reads(): readonly Read[] {
    const { own, other } = this.#made;
    const entries = this.#entries;
    const instruments = this.#instruments;
    const all = [
      ...own.map((use) => ({ use, name: use.operation.name })),
      ...other.flatMap((use) => (own.includes(use) ? [] : { use, name: `the other ${use.operation.name}` })),
      ...entries.flatMap(({ name, effect }, lane) =>
        effect === 'read'
          ? []
          : { use: this.#uses[lane]!, name: entries.length > 1 ? `${name} ${LETTERS[lane]}` : `the new ${name}` },
      ),
    ];
    return all.flatMap(({ use, name }, place): Read[] => {
      const { read, subject, once } = use.operation;
      const isInherited =
        subject !== use.operation.name && all.slice(0, place).some((one) => one.use.operation.read === read);
      const reads = (canSend(use, 'read') && !isInherited ? instruments.requester.servers : []).map((node, lane) => ({
        name: `the read of ${name}${lane === 0 ? '' : ` at ${node.name}`}`,
        invoke: () => sendUse(instruments, entries[0]!, use, 'read', lane),
      }));
      const counting = once?.ask === undefined ? 'read' : 'count';
      async function invoke() {
        const reply = await sendUse(instruments, entries[0]!, use, counting);
        return { ...(reply.isWhole ? httpStatus(200) : reply), body: { [ONCE]: reply.count } };
      }
      return once && canSend(use, counting)
        ? [...reads, { name: `the count of ${name}`, isCount: true, invoke }]
        : reads;
    });
  }
}
