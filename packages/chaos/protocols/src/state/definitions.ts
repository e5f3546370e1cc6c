import type { LeftOut } from '@qflow/core';
import type { Mirror, RowChange } from './mirror.ts';
import { DEFINITIONS } from './rewinder.ts';

/** One object of a schema. It holds no id of the server, so an object that is rebuilt equal has not changed. */
export interface Definition {
  /** Its kind and name, unique in the server: `table public.cards`. */
  readonly name: string;
  /** The database in which its statements run. None for a database itself. */
  readonly database?: string;
  /** Lower ranks are created first. */
  readonly rank: number;
  /** No statement: a rewind cannot create it. */
  readonly create: readonly string[];
  /** No statement: `create` replaces it. */
  readonly drop: readonly string[];
  /** The definition of the table whose writes it refuses or changes, as a unique index or a trigger does. */
  readonly constrains?: string;
  /** The server prints it from a parse tree, and may print a copy in other words. */
  readonly isDeparsed?: boolean;
  /** It is gone without the application's knowledge, and a rewind brings it back. */
  readonly isLost?: true;
}

export type Schema = ReadonlyMap<string, Definition>;

const schemaOf = (definitions: readonly Definition[]): Schema => new Map(definitions.map((one) => [one.name, one]));

/** The schema that the cases of one checkpoint need. */
export interface Target {
  readonly checkpoint: Schema;
  /** The checkpoint, and the objects that the application takes for granted there. */
  readonly wanted: Schema;
  /** A constraint without which the request of the checkpoint has run to its end. */
  isSurplus(live: Definition): boolean;
}

/**
 * Applications create tables and indexes on first use, and remember that. So the objects that came with the first change after a
 * checkpoint count as part of it. Later objects stay too, except constraints, which would hide a race or refuse the rows.
 */
export class SchemaHistory {
  live: Schema = new Map();
  readonly #mirror: Mirror;
  /** Each reading that found a change, until the first rewind. */
  readonly #readings: { readonly atMs: number; readonly granted: Schema }[] = [];
  readonly #recorded = new Set<string>();
  #granted: Schema = new Map();
  #isRecording = true;

  constructor(mirror: Mirror) {
    this.#mirror = mirror;
  }

  define(all: readonly Definition[]): void {
    const definitions = all.filter(({ isLost }) => !isLost);
    const known = this.#mirror.rowsOf(DEFINITIONS);
    if (known.size === definitions.length && definitions.every((one) => known.get(one.name) === JSON.stringify(one)))
      return;
    [this.live, this.#granted] = [schemaOf(definitions), schemaOf([...all, ...definitions])];
    this.#mirror.removeWhere(DEFINITIONS, (name) => !this.live.has(name));
    for (const one of definitions) {
      this.#mirror.set(DEFINITIONS, one.name, JSON.stringify(one));
      if (this.#isRecording) this.#recorded.add(one.name);
    }
  }

  endReading(): void {
    if (this.#isRecording && this.#mirror.changes().length > 0)
      this.#readings.push({ atMs: Date.now(), granted: this.#granted });
  }

  targetOf(changes: readonly RowChange[], takenAtMs: number): Target {
    this.#isRecording = false;
    const checkpoint = new Map(this.live);
    for (const { key, after } of changes.filter(({ table }) => table === DEFINITIONS)) {
      if (after === undefined) checkpoint.delete(key);
      else checkpoint.set(key, JSON.parse(after));
    }
    const next = (this.#readings.find(({ atMs }) => atMs > takenAtMs) ?? this.#readings.at(-1))?.granted ?? checkpoint;
    const isAltered = (table = '') =>
      checkpoint.has(table) &&
      next.has(table) &&
      JSON.stringify(checkpoint.get(table)) !== JSON.stringify(next.get(table));
    const granted = [...next].filter(([name, one]) => !checkpoint.has(name) && !isAltered(one.constrains));
    const wanted = new Map([...checkpoint, ...granted]);
    return {
      checkpoint,
      wanted,
      isSurplus: ({ name, constrains = '' }) => !wanted.has(name) && wanted.has(constrains) && this.#recorded.has(name),
    };
  }

  /** The constraints that the cases have, although the recorded request began without them. */
  keptBeyond({ checkpoint, wanted }: Target): readonly LeftOut[] {
    return [...this.live.values()].flatMap(({ name, constrains = '' }) => {
      if (wanted.get(name)?.isLost)
        return {
          what: `the loss of the ${name}`,
          why: 'the tests dropped it with its data; a rewind creates it again, since the application relies on it',
        };
      return !checkpoint.has(name) && checkpoint.has(constrains)
        ? {
            what: `the ${name}`,
            why: 'a rewind does not remove it, since the application may have created it on first use',
          }
        : [];
    });
  }
}
