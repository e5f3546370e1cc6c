import type { NodeEvent } from '@qflow/checkers';
import { type CaseRun, type HistoryRecorder, type PlannedOperation, REFUSED } from '@qflow/core';
import { EXPIRING } from '@qflow/protocols/readers';
import { type Application, applicationOf, httpSystem, type Use } from '@qflow/systems';
import type { OpenStore } from '../instruments/state/stores.ts';
import { ADVISORY, Data, keyShapeOf, type Row, Session } from './simulated-session.ts';
import { SimulatedTap } from './simulated-tap.ts';
import { VirtualTime } from './virtual-time.ts';

export interface Request {
  /** Of the card. */
  readonly id: number;
  readonly value: string;
  /** Its path and body, with their placeholders. */
  readonly text: string;
  readonly db: Session;
  /** The stores, past the proxies. */
  readonly data: Data;
  /** Starts a job inside the server. Its errors are dropped. */
  later(delayMs: number, job: (db: Session) => Promise<unknown>): void;
  sleep(ms: number): Promise<void>;
  exit(): Promise<never>;
}

/** One incarnation of the server. Its sleeps never end once it has died. */
export interface Process {
  connect(): Session;
  sleep(ms: number): Promise<void>;
}

/** Gives a status, or the body of a 200. An error is a 503. */
export type Handler = (request: Request) => Promise<number | Row | undefined>;

/** A server of cards with 100 cents each. Its operations are `card` and `spend`. */
export interface Program {
  readonly spend: Handler;
  readonly card?: Handler;
  readonly read?: Handler;
  readonly cancel?: Handler;
  /** Further operations, and the one that is tested in place of `spend`. */
  readonly operations?: object;
  readonly tested?: string;
  /** Runs at each start of the server. */
  readonly boot?: (process: Process) => Promise<unknown>;
  /** The command of `before`. */
  readonly migrate?: (db: Session) => Promise<unknown>;
  readonly invariant?: (data: Data) => boolean;
  /** More keys for the target, and for the operation `spend`. */
  readonly keys?: object;
  readonly operation?: object;
  readonly dataDirectory?: string;
  /** The link to `provider` uses TLS. */
  readonly isEncrypted?: true;
}

const usual: Readonly<Record<'card' | 'read', Handler>> = {
  card: ({ db }) => db.insert('cards', { cents: 100 }),
  read: async ({ db, id }) => (await db.select('cards', id)) ?? 404,
};

const links = { db: 'postgres', kv: 'redis', provider: 'http' } as const;

/** Runs a program in this process and on virtual time, behind the contracts that `races` and `calls` use. */
export class SimulatedApplication {
  readonly time = new VirtualTime();
  readonly application: Application;
  readonly #program: Program;
  readonly #tap = new SimulatedTap(this.time);
  readonly #exits: { event: NodeEvent; how: string }[] = [];
  /** Each ends one request with a broken connection. */
  readonly #pending = new Set<() => void>();
  #data = new Data();
  #incarnations = 0;

  constructor(program: Program) {
    this.#program = program;
    const { target } = httpSystem({
      start: 'node server.js {port} {db} {kv} {provider}',
      directory: import.meta.dirname,
      services: { db: 'postgres', kv: 'redis', provider: 'node provider.js {port}' },
      operations: {
        card: { write: 'POST /cards', read: 'GET /cards/{card.id}' },
        spend: { write: 'POST /cards/{card.id}/spend {"note": {value}}', refused: 409, ...program.operation },
        ...program.operations,
      },
      ...(program.invariant && { invariant: 'node audit.js' }),
      ...program.keys,
    });
    this.application = applicationOf(target)!.application;
    this.#boot();
  }

  runWith(history: Pick<HistoryRecorder, 'nodeEvent'>): CaseRun {
    const { migrate, invariant, dataDirectory, isEncrypted } = this.#program;
    const { services } = this.application;
    const nothing = async (): Promise<void> => undefined;
    const traffic = async () =>
      Object.entries({ ...links, ...(isEncrypted && { provider: 'tls' }) }).map(([to, protocol]) => ({
        from: 'server',
        to,
        protocol,
        sentBytes: this.#data.encryptedBytes,
      }));
    const cluster = {
      clock: this.time,
      services,
      nodes: services.map(({ name }, index) => ({ name, index, service: name })),
      links: { tap: this.#tap, calls: { traffic } },
      locate: ({ name }: { name: string }) => ({ url: `store://${name}`, dataDirectory }),
      processes: { state: async () => 'running', kill: async () => this.#kill(), start: nothing },
      undo: nothing,
      client: () => ({ apply: async () => ({ type: 'ok', value: {} }), close: nothing }),
      commands: { query: async () => ({ code: Number(!invariant!(this.#data)), summary: 'exited with 1' }) },
      firstStart: {
        commands: Number(migrate !== undefined),
        reset: async () => {
          this.#kill();
          this.#data = new Data();
        },
        run: (_: number, signal: AbortSignal) =>
          new Promise((resolve, reject) => {
            const session = this.#connect();
            signal.addEventListener('abort', () => resolve(session.kill()));
            migrate!(session).then(resolve, reject);
          }),
      },
    };
    return {
      cluster,
      history,
      signal: new AbortController().signal,
      timeoutMs: 1_000,
      healing: { scope: () => ({ register: nothing, now: nothing }) },
      exits: () => this.#exits,
      onCase: nothing,
      apply: (_: unknown, operation: PlannedOperation, withinMs: number) => this.#apply(operation, withinMs),
    } as unknown as CaseRun;
  }

  readonly openStore: OpenStore = async (protocol, { mirror, isIgnored }) => ({
    refresh: async () => {
      const rows = protocol === links.db ? this.#rows() : this.#keys();
      const present = new Set(rows.map(({ table, key }) => `${table} ${key}`));
      for (const { table, key, row, ...traits } of rows)
        if (!isIgnored(table)) mirror.set(table, key, JSON.stringify(row), traits);
      for (const table of mirror.tables) mirror.removeWhere(table, (key) => !present.has(`${table} ${key}`));
    },
    hasLockWait: async () => this.#data.waiting.size > 0,
    sessionLocks: async () => [...this.#data.locks.keys()].filter((lock) => lock.startsWith(ADVISORY)).length,
    close: async () => undefined,
  });

  #rows() {
    return [...this.#data.rows].map(([key, row]) => ({ table: key.split(' ')[0]!, key, row }));
  }

  #keys() {
    return [...this.#data.keys].map(([key, { value, expires }]) => ({
      table: `${keyShapeOf(key)}${expires ? EXPIRING : ''}`,
      key,
      row: { key, value },
      ...(expires && { expires: 'soon' as const }),
    }));
  }

  #connect(): Session {
    return new Session(this.#data, this.#tap, this.time);
  }

  #kill(): void {
    for (const session of this.#data.sessions) session.kill();
    this.#data.sessions.clear();
    for (const end of this.#pending) end();
    this.#pending.clear();
    this.#boot();
  }

  #boot(): void {
    const own = ++this.#incarnations;
    const sleep = (ms: number) =>
      this.time.sleep(ms).then(() => (own === this.#incarnations ? undefined : new Promise<never>(() => undefined)));
    sleep(1)
      .then(() => this.#program.boot?.({ sleep, connect: () => this.#connect() }))
      .catch(() => undefined);
  }

  async #apply({ f, value }: PlannedOperation, withinMs: number) {
    const { sent, item, write } = value as unknown as {
      sent: string;
      write: Use['operation']['write'];
      item: Use['item'];
    };
    const handler = { ...usual, ...this.#program }[f as 'card' | 'spend' | 'read'];
    const response = await Promise.race([
      handler(this.#request(Number(item.fields['card.id']), sent, `${write.path} ${write.body}`)).catch(() => 503),
      new Promise<number>((resolve) => this.#pending.add(() => resolve(0))),
      this.time.sleep(withinMs).then(() => null),
    ]);
    const [status, body] =
      typeof response === 'number' || response === null ? [response ?? 0, {}] : [200, response ?? {}];
    const exchange = { request: f, response: String(status), status };
    if (response === null) return { type: 'info', cause: 'timeout', exchange };
    if (status === 404 && f === 'read') return { type: 'ok', value: null, exchange };
    if (status !== 200) return { type: 'fail', error: status === 409 ? REFUSED : 'status', exchange };
    const fields = f === 'card' ? { ...item.fields, 'card.id': body.id } : item.fields;
    return {
      type: 'ok',
      value: item.fields['spend:value'] ?? '',
      exchange,
      text: JSON.stringify(body),
      item: { ...item, fields },
    };
  }

  #request(id: number, value: string, text: string): Request {
    return {
      text,
      id,
      value,
      db: this.#connect(),
      data: this.#data,
      sleep: this.time.sleep,
      later: (delayMs, job) => {
        const session = this.#connect();
        this.time
          .sleep(delayMs)
          .then(() => job(session))
          .catch(() => undefined);
      },
      exit: () => {
        this.#exits.push({ event: { node: 'server', event: 'exit' } as NodeEvent, how: 'exit code 1' });
        this.#kill();
        return new Promise(() => undefined);
      },
    };
  }
}
