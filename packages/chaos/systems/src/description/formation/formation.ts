/**
 * Sets the nodes of one deployment up, and tells each of the others.
 *
 * `prepare` runs once. Then each command of `initialize` runs for all nodes, before the next one does. The ids are asked for when a command
 * first needs them. So `[ipfs init, ipfs config Peers {peers}]` makes all keys, reads all ids, and then configures each node with the others.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fillPlaceholders, type PrepareRequest } from '@qflow/core';
import { filledIn, nodeScope } from '../../http/placeholders.ts';
import { wordsOf } from '../../http/words.ts';
import type { Command } from '../../presets/preset.ts';
import type { NodePlace } from '../../system/place.ts';
import { Occasions } from './occasions.ts';
import type { FormationKeys } from './schema.ts';

const JOB_WITHIN_MS = 120_000;
const MOST_OUTPUT = 65_536;
const PEER_ARGUMENTS = '{peer-args}';

interface Means {
  /** The servers, each with all of them as its `nodes`. */
  readonly places: readonly NodePlace[];
  readonly run: NonNullable<PrepareRequest['run']>;
  readonly privateDirectory: string;
  /** The command with the target's variables and directory, and with all placeholders filled for this node. */
  commandOf(words: readonly string[], place: NodePlace): Command;
}

export class Formation {
  readonly occasions = new Occasions();
  readonly #keys: FormationKeys;
  readonly #means: Means;
  readonly #ids = new Map<number, string>();
  #folder: string | undefined;

  constructor(keys: FormationKeys, means: Means) {
    this.#keys = keys;
    this.#means = means;
  }

  /** Fills the empty data directories of all nodes. */
  async setUp(): Promise<void> {
    const { prepare } = this.#keys;
    const { places } = this.#means;
    this.close();
    if (prepare !== undefined) {
      this.#folder = join(this.#means.privateDirectory, 'cluster');
      mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    }
    for (const words of prepare ?? []) await this.#run('prepare', words, places[0]!);
    await this.initialize(places);
  }

  /** Fills the empty data directories of these nodes, whose ids may change by that. */
  async initialize(places: readonly NodePlace[]): Promise<void> {
    const { initialize = [], peer = '' } = this.#keys;
    for (const { index } of places) this.#ids.delete(index);
    for (const words of initialize) {
      const text = words.join(' ');
      const namesPeers = /\{(peers|nodes|peer-args|first-node)\}/.test(text);
      if (text.includes('{id}') || (namesPeers && peer.includes('{id}'))) await this.#readIds(places);
      await forAll(places, (place) => this.#run(`initialize-${place.name}`, words, place));
    }
    await this.#readIds(places);
  }

  async renewIdentity(place: NodePlace, copy: string): Promise<void> {
    for (const words of this.#keys.newIdentity ?? []) await this.#run('new-identity', words, { ...place, data: copy });
  }

  /** The folder of `prepare` may hold the keys of all nodes. */
  close(): void {
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Fills the placeholders that depend on these keys, and leaves all others. */
  fill(text: string, place: NodePlace): string {
    const { peer } = this.#keys;
    const listed = (nodes: readonly NodePlace[]): string => nodes.map((node) => this.#filled(peer!, node)).join(',');
    return fillPlaceholders(this.#withOwn(text, place), nodeScope, ({ inner }) => {
      if (peer === undefined) return undefined;
      if (inner === 'peers') return listed(this.#othersOf(place));
      if (inner === 'nodes') return listed(this.#means.places);
      return inner === 'first-node' ? listed(this.#means.places.slice(0, 1)) : undefined;
    });
  }

  /** The words of a command, with those of `peer` for each other node in place of `{peer-args}`. */
  withPeerArguments(words: readonly string[], place: NodePlace): readonly string[] {
    const ofPeer = (node: NodePlace) => wordsOf(this.#keys.peer!).map((word) => this.#filled(word, node));
    return words.flatMap((word) => (word === PEER_ARGUMENTS ? this.#othersOf(place).flatMap(ofPeer) : word));
  }

  /** Notes that a node starts, and returns the words that follow its `start` on this occasion. */
  onStart({ index }: NodePlace): readonly string[] {
    const { extraArguments = {} } = this.#keys;
    const stated = this.occasions.onStart(index).map((occasion) => extraArguments[occasion]);
    return stated.find((words) => words !== undefined) ?? [];
  }

  #othersOf({ index }: NodePlace): readonly NodePlace[] {
    return this.#means.places.filter((other) => other.index !== index);
  }

  #withOwn(text: string, { index }: NodePlace): string {
    const own = new Map([
      ['id', this.#ids.get(index)],
      ['cluster', this.#folder],
    ]);
    return fillPlaceholders(text, nodeScope, ({ inner }) => own.get(inner));
  }

  #filled(text: string, place: NodePlace): string {
    return filledIn(this.#withOwn(text, place), place);
  }

  async #readIds(places: readonly NodePlace[]): Promise<void> {
    const { id: words } = this.#keys;
    if (words === undefined) return;
    const unread = places.filter(({ index }) => !this.#ids.has(index));
    await forAll(unread, async (place) => {
      const id = (await this.#run(`id-${place.name}`, words, place)).trim().split('\n').at(-1)!.trim();
      if (id === '') throw new Error(`"id" printed nothing for ${place.name}; it has to print the id in its last line`);
      this.#ids.set(place.index, id);
    });
  }

  /** Resolves with the standard output. */
  async #run(name: string, words: readonly string[], place: NodePlace): Promise<string> {
    let output = '';
    await this.#means.run({
      name,
      command: this.#means.commandOf(this.withPeerArguments(words, place), place),
      withinMs: JOB_WITHIN_MS,
      onOutput(text) {
        output = (output + text).slice(-MOST_OUTPUT);
      },
    });
    return output;
  }
}

/** A failure at one node must not leave the jobs of the others running. */
async function forAll(places: readonly NodePlace[], work: (place: NodePlace) => Promise<unknown>): Promise<void> {
  const jobs = places.map(work);
  await Promise.allSettled(jobs);
  await Promise.all(jobs);
}
