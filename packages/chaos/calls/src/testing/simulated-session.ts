import type { TracedCall } from '@qflow/core';
import type { Sent, SimulatedTap } from './simulated-tap.ts';
import type { VirtualTime } from './virtual-time.ts';

// biome-ignore lint/suspicious/noExplicitAny: the rows of a test have no schema
export type Row = Record<string, any>;
type Id = number | string;

/** The committed data of all dependencies. A row has the key `TABLE ID`. */
export class Data {
  readonly rows = new Map<string, Row>();
  readonly keys = new Map<string, { value: string; expires: boolean }>();
  /** The owners of rows, and of advisory locks. */
  readonly locks = new Map<string, Session>();
  readonly waiting = new Set<Session>();
  readonly sessions = new Set<Session>();
  /** Sent to `provider`, where its link is encrypted. */
  encryptedBytes = 0;
  readonly #sequences = new Map<string, number>();

  next(sequence: string): number {
    return this.#sequences.set(sequence, (this.#sequences.get(sequence) ?? 0) + 1).get(sequence)!;
  }
}

export const ADVISORY = 'advisory lock';

/** The connections of one request: to `db` under READ COMMITTED, to the Redis `kv`, and to the HTTP service `provider`. */
export class Session {
  readonly #data: Data;
  readonly #tap: SimulatedTap;
  readonly #time: VirtualTime;
  readonly #connection: number;
  readonly #uncommitted = new Map<string, Row | undefined>();
  /** The tables that the open transaction has written. */
  #written: Set<string> | undefined;
  #isDead = false;

  constructor(data: Data, tap: SimulatedTap, time: VirtualTime) {
    [this.#data, this.#tap, this.#time] = [data, tap, time];
    this.#connection = data.next('connections');
    data.sessions.add(this);
  }

  select(table: string, id: Id, lock?: 'for update'): Promise<Row | undefined> {
    const key = `${table} ${id}`;
    return this.#sql(['select', table, lock ?? []].flat().join(' '), () => this.#row(key), lock && key);
  }

  insert(table: string, fields: Row = {}): Promise<Row | undefined> {
    const row = { id: this.#data.next(table), ...fields };
    return this.#write(`insert ${table}`, row.id, (old) => (old === undefined ? row : undefined));
  }

  /** INSERT … WHERE NOT EXISTS, without a unique index. */
  insertUnless(table: string, exists: (row: Row) => boolean, fields: Row): Promise<Row | undefined> {
    const id = this.#data.next(table);
    return this.#write(`insert ${table}`, id, () => (this.#all(table).some(exists) ? undefined : { id, ...fields }));
  }

  find(table: string, fits: (row: Row) => boolean): Promise<Row | undefined> {
    return this.#sql(`select ${table} where`, () => this.#all(table).find(fits));
  }

  list(table: string): Promise<readonly Row[]> {
    return this.#sql(`select ${table} all`, () => this.#all(table));
  }

  /** Makes a row that is missing. @param change gives the new fields, or nothing where its condition fails */
  update(table: string, id: Id, change: (row: Row) => Row | false): Promise<Row | undefined> {
    return this.#write(`update ${table}`, id, (old = { id }) => {
      const fields = change(old);
      return fields ? { ...old, ...fields } : undefined;
    });
  }

  /** Counts as a change even where no row differs. */
  updateAll(table: string, change: (row: Row) => Row): Promise<unknown> {
    return this.#sql(`update ${table} all`, () =>
      this.#all(table).map((row) => this.#uncommitted.set(`${table} ${row.id}`, { ...row, ...change(row) })),
    );
  }

  delete(table: string, id: Id): Promise<unknown> {
    const key = `${table} ${id}`;
    return this.#sql(`delete ${table}`, () => this.#row(key) && this.#uncommitted.set(key, undefined), key);
  }

  /** A stored function that updates a row. Its text shows neither the write nor the table. */
  procedure(table: string, id: Id, change: (row: Row) => Row): Promise<unknown> {
    const key = `${table} ${id}`;
    const run = () => this.#uncommitted.set(key, { ...this.#row(key), ...change(this.#row(key)!) });
    return this.#sql('select debit(?)', run, key, { touches: [], mayWrite: true });
  }

  lock = (id: Id) => this.#sql('select lock(?)', () => true, `${ADVISORY} ${id}`);
  unlock = (id: Id) => this.#sql('select unlock(?)', () => this.#data.locks.delete(`${ADVISORY} ${id}`));
  begin = () => this.#sql('begin', () => (this.#written = new Set()), undefined, { kind: 'begin' });

  commit(): Promise<unknown> {
    const writes = [...(this.#written ?? [])];
    const end = () => {
      this.#written = undefined;
      return writes[0];
    };
    return this.#sql(`commit [${writes}]`, end, undefined, { kind: 'commit', writes, touches: writes });
  }

  async transaction<Result>(work: () => Promise<Result>): Promise<Result> {
    try {
      await this.begin();
      const result = await work();
      await this.commit();
      return result;
    } finally {
      this.close();
    }
  }

  get = (key: string) => this.#redis('GET', key, () => this.#data.keys.get(key)?.value);
  del = (key: string) => this.#redis('DEL', key, () => this.#data.keys.delete(key));
  expire = (key: string) =>
    this.#redis('EXPIRE', key, () => Object.assign(this.#data.keys.get(key)!, { expires: true }));

  set(key: string, value: unknown, ...options: ('EX' | 'NX')[]): Promise<unknown> {
    const { keys } = this.#data;
    const entry = { value: String(value), expires: options.includes('EX') };
    return this.#redis('SET', key, () => (options.includes('NX') && keys.has(key) ? undefined : keys.set(key, entry)));
  }

  async post(target: string, idempotencyKey: string | null = null): Promise<void> {
    await this.create(target, {}, idempotencyKey);
  }

  /** A POST with a body. Resolves with the id of its result. */
  create(target: string, body: object, idempotencyKey: string | null = null): Promise<number> {
    const id = this.#data.next(target);
    const http = {
      method: 'POST',
      target,
      idempotencyKey,
      request: JSON.stringify(body),
      response: JSON.stringify({ id }),
    };
    const sent = {
      to: 'provider',
      protocol: 'http',
      shape: `POST ${target}`,
      kind: 'write',
      writes: [target],
      http,
    } as const;
    return this.#outside(sent, () => ({ isDurable: true })).then(() => id);
  }

  /** A call to `provider`, where its link is encrypted. */
  async turn<Result>(run: () => Result): Promise<Result> {
    let result: Result;
    this.#data.encryptedBytes += 1;
    const sent = { to: 'provider', protocol: 'tls', shape: 'a turn of bytes', kind: 'read' } as const;
    await this.#outside({ mayWrite: true, cannotFail: true, ...sent }, () => {
      result = run();
      return {};
    });
    return result!;
  }

  /** Closes the connection to `db`, which rolls back and releases every lock. */
  close(): void {
    this.#uncommitted.clear();
    this.#written = undefined;
    this.#release(() => true);
    this.#tap.forget(this.#connection);
  }

  /** Its process has died, so its next call never returns. */
  kill(): void {
    this.#isDead = true;
    this.close();
  }

  #row(key: string): Row | undefined {
    return (this.#uncommitted.has(key) ? this.#uncommitted : this.#data.rows).get(key);
  }

  #all(table: string): readonly Row[] {
    return [...this.#data.rows].flatMap(([key, row]) => (key.startsWith(`${table} `) ? row : []));
  }

  #write(shape: string, id: Id, next: (old: Row | undefined) => Row | undefined): Promise<Row | undefined> {
    const key = `${shape.split(' ')[1]} ${id}`;
    const run = () => {
      const row = next(this.#row(key));
      return row && this.#uncommitted.set(key, row).get(key);
    };
    return this.#sql(shape, run, key);
  }

  async #sql<Result>(shape: string, run: () => Result, lock?: string, more: Partial<TracedCall> = {}): Promise<Result> {
    const [verb, ...touches] = shape.split(' ', 2);
    const isWrite = ['insert', 'update', 'delete'].includes(verb!);
    const own = { shape, touches, writes: isWrite ? touches : [], kind: isWrite ? 'write' : 'read' } as const;
    const isSingle = isWrite && this.#written === undefined;
    const sent: Sent = {
      to: 'db',
      protocol: 'postgres',
      connection: this.#connection,
      ...own,
      ...(isSingle && { canHoldCommit: true }),
      ...more,
    };
    let result: Result;
    await this.#alive();
    await this.#tap.pass(sent, {
      run: async () => {
        if (lock !== undefined) await this.#acquire(lock);
        result = run();
        if (isWrite) this.#written?.add(touches[0]!);
        const [isEmpty, isInTransaction] = [result === undefined, this.#written !== undefined];
        return { isEmpty, isInTransaction, isDurable: !isEmpty && !isInTransaction && sent.kind !== 'read' };
      },
      commit: () => this.#written === undefined && this.#publish(),
      reset: () => this.close(),
    });
    return result!;
  }

  async #redis<Result>(command: string, key: string, run: () => Result): Promise<Result> {
    const touches = [keyShapeOf(key)];
    const own = command === 'GET' ? ({ kind: 'read' } as const) : ({ kind: 'write', writes: touches } as const);
    let result: Result;
    await this.#outside({ to: 'kv', protocol: 'redis', shape: `${command} ${touches}`, touches, ...own }, () => {
      result = run();
      return { isEmpty: !result, isDurable: command !== 'GET' && Boolean(result) };
    });
    return result!;
  }

  async #outside(sent: Omit<Sent, 'connection'>, run: () => Partial<TracedCall>): Promise<void> {
    await this.#alive();
    await this.#tap.pass(
      { connection: -this.#connection, ...sent },
      { run: async () => run(), commit() {}, reset() {} },
    );
  }

  async #alive(): Promise<void> {
    if (this.#isDead) await new Promise(() => undefined);
  }

  async #acquire(lock: string): Promise<void> {
    const { locks, waiting } = this.#data;
    for (waiting.add(this); (locks.get(lock) ?? this) !== this;) await this.#time.sleep(10);
    waiting.delete(this);
    if (!this.#isDead) locks.set(lock, this);
  }

  #publish(): void {
    for (const [key, row] of this.#isDead ? [] : this.#uncommitted) {
      if (row === undefined) this.#data.rows.delete(key);
      else this.#data.rows.set(key, row);
    }
    this.#uncommitted.clear();
    this.#release((lock) => !lock.startsWith(ADVISORY));
  }

  #release(isDue: (lock: string) => boolean): void {
    for (const [lock, owner] of this.#data.locks) if (owner === this && isDue(lock)) this.#data.locks.delete(lock);
  }
}

export const keyShapeOf = (key: string): string => key.replace(/\w*\d\w*/g, '#');
