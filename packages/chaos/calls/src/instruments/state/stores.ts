import { REPLACED_PROTOCOL } from '@qflow/adapters';
import type { CallProtocol, Cluster, Service, TracedCall } from '@qflow/core';
import { traitsOf, whyUndecoded } from '@qflow/protocols';
import {
  EXPIRING,
  Mirror,
  type Reference,
  type RowChange,
  readers,
  recordHttpWrite,
  type Store,
  type StoreOptions,
  StoreTooLarge,
} from '@qflow/protocols/readers';
import type { Application } from '@qflow/systems';
import { isStartedByRun, protocolOf, storeUrlOf, trafficOf } from './dependencies.ts';

export interface Change extends RowChange {
  readonly service: string;
  readonly protocol: CallProtocol;
  /** The columns of its table that are foreign keys. */
  readonly references?: readonly string[];
}

/** The row after its change, or else the removed row. Each change has one of the two. */
export const lastRowOf = ({ before, after }: Pick<Change, 'before' | 'after'>): string => after ?? before!;

export type ForeignKey = Reference & { readonly service: string };

export interface Table {
  readonly name: string;
  readonly rows: readonly (readonly [key: string, json: string])[];
}

/** The reason why the effect of a call is in no comparison. */
export type Gap = { readonly service: string } & (
  | { readonly cause: 'unread'; readonly why: string }
  | { readonly cause: 'late-store' }
  | { readonly cause: 'unread-part'; readonly part: string }
);

interface Source {
  readonly service: Service;
  readonly protocol: CallProtocol;
  readonly mirror: Mirror;
  readonly store?: Store;
}

export type OpenStore = (protocol: CallProtocol, options: StoreOptions) => Promise<Store>;

/** No described service can have this name. */
export const REPLACED: Service = { name: 'the tests', nodes: [], tolerance: 0 };

const openReader: OpenStore = (protocol, options) => readers[protocol]!(options);

/** The stored state of all dependencies that may be read. */
export class Stores {
  foreignKeys: readonly ForeignKey[] = [];
  /** The reason for each store that is not read. */
  unread: ReadonlyMap<string, string> = new Map();
  /** Whether the application has a store that is no cache, read or not. */
  hasDatabase = false;
  readonly #application: Application;
  readonly #cluster: Cluster;
  readonly #open: OpenStore;
  #sources: Source[] = [];
  /** The foreign keys by their service and their table. */
  #references = new Map<string, ForeignKey[]>();
  /** The services that are not ignored, while the stores are open. */
  #compared: readonly Service[] = [];
  readonly #callersOfStores = new Set<string>();

  constructor(application: Application, cluster: Cluster, open = openReader) {
    this.#open = open;
    this.#application = application;
    this.#cluster = cluster;
  }

  /** Connects and reads everything, which then counts as added. Resolves with the reason for each store that stays unread. */
  async open(): Promise<ReadonlyMap<string, string>> {
    const { services, requests } = this.#application;
    const { ignore = [], readState = [] } = requests;
    const traffic = await trafficOf(this.#cluster);
    for (const { from, protocol } of traffic) if ((protocol ?? '') in readers) this.#callersOfStores.add(from);
    const unread = new Map<string, string>();
    for (const service of services) {
      const { name } = service;
      const protocol = protocolOf(service, traffic);
      this.hasDatabase ||= protocol in readers && !traitsOf(protocol).usuallyCaches;
      if (ignore.includes(name)) continue;
      const source = { service, protocol, mirror: new Mirror() };
      const isOwn = isStartedByRun(service, this.#application);
      if (this.#isOnlySent(service, protocol)) this.#sources.push(source);
      if (!(protocol in readers)) continue;
      if (!isOwn && !readState.includes(name)) {
        unread.set(name, `the run has not started it; "readState: [${name}]" consents to reading all its data`);
        continue;
      }
      const isIgnored = (table: string): boolean => ignore.some((one) => `.${table}`.endsWith(`.${one}`));
      let store: Store | undefined;
      try {
        store = await this.#open(protocol, {
          url: await storeUrlOf(name, this.#application, this.#cluster),
          mirror: source.mirror,
          isOwn,
          isIgnored,
        });
        await store.refresh();
        this.#sources.push({ ...source, store });
      } catch (thrown) {
        await store?.close();
        throw unreadable(name, thrown);
      }
    }
    await this.readForeignKeys();
    this.unread = unread;
    this.#compared = services.filter(({ name }) => !ignore.includes(name));
    return unread;
  }

  async readForeignKeys(): Promise<void> {
    const keys = await this.#each(async (store, { service, protocol }) =>
      ((await store.references?.()) ?? []).map((key) => ({
        ...key,
        service: service.name,
        table: this.#nameOf(key.table, protocol),
        target: this.#nameOf(key.target, protocol),
      })),
    );
    this.foreignKeys = keys.flat();
    this.#references = Map.groupBy(this.foreignKeys, ({ service, table }) => `${service} ${table}`);
  }

  onReplaced(name: string): void {
    if (!this.#sourceOf(REPLACED))
      this.#sources.push({ service: REPLACED, protocol: REPLACED_PROTOCOL, mirror: new Mirror() });
    const { mirror } = this.#sourceOf(REPLACED)!;
    mirror.set(name, `${name} ${mirror.rowsOf(name).size}`, '{}');
  }

  onCall(call: TracedCall): void {
    const { from, protocol, shape, id, http, isDurable } = call;
    if (protocol in readers) this.#callersOfStores.add(from);
    const service = this.#calledBy(call);
    // A service that a command starts shows its protocol only with its first call.
    if (service && !this.#sourceOf(service) && this.#isOnlySent(service, protocol))
      this.#sources.push({ service, protocol, mirror: new Mirror() });
    const source = this.#sourceOf(service);
    source?.store?.onCall?.(call);
    if (source !== undefined && http !== undefined && isDurable)
      recordHttpWrite(source.mirror, shape, id, http, this.#application.requests);
  }

  /** The writes to stores among these calls that `changes` cannot show. A request with one must not pass on its rows. */
  gapsOf(calls: readonly TracedCall[]): readonly Gap[] {
    return calls.flatMap((call): Gap | [] => {
      const { protocol, outcome, kind, isEmpty, isDurable, mayWrite } = call;
      const called = this.#calledBy(call);
      const writes = isDurable || (outcome === 'ok' && (mayWrite || (kind === 'write' && !isEmpty)));
      if (!writes || !(protocol in readers) || called === undefined || this.#hasStore(called)) return [];
      const { name: service } = called;
      const why = this.unread.get(service);
      if (why !== undefined) return isDurable ? { cause: 'unread', service, why } : [];
      const { store } = this.#sourceOf(called) ?? {};
      if (store === undefined) return { cause: 'late-store', service };
      const part = store.lacks?.(call);
      return part === undefined ? [] : { cause: 'unread-part', service, part };
    });
  }

  get hasCache(): boolean {
    return this.#sources.some(({ protocol }) => traitsOf(protocol).usuallyCaches);
  }

  /** The net changes since `mark`. */
  async changes(): Promise<readonly Change[]> {
    await this.#each((store) => store.refresh());
    return this.#sources.flatMap(({ service: { name: service }, protocol, mirror }) =>
      mirror.changes().map((change) => {
        const table = this.#nameOf(change.table, protocol);
        const references = this.#references.get(`${service} ${table}`)?.map(({ column }) => column);
        return { service, protocol, ...change, table, ...(references && { references }) };
      }),
    );
  }

  /** The same, and the next changes count from here. */
  async take(): Promise<readonly Change[]> {
    const changes = await this.changes();
    for (const { mirror } of this.#sources) mirror.forgetChanges();
    return changes;
  }

  async mark(): Promise<void> {
    await this.#each((store) => store.refresh());
    for (const { mirror } of this.#sources) mirror.forgetChanges();
  }

  /** A table's name as its server spells it. Shapes have it in lower case. */
  spellingOf(table: string): string {
    const [wanted = '', ...names] = [table, ...this.#sources.flatMap(({ mirror }) => mirror.tables)].map((name) =>
      name.replace(/^.*\./, ''),
    );
    return names.find((name) => name.toLowerCase() === wanted.toLowerCase()) ?? wanted;
  }

  /** A copy of the databases, as of the last reading. */
  tables(): readonly Table[] {
    return this.#sources
      .filter(({ protocol }) => traitsOf(protocol).hasTransactions)
      .flatMap(({ mirror }) => mirror.tables.map((name) => ({ name, rows: [...mirror.rowsOf(name)] })));
  }

  /** After a rewind, a call to another service with an old idempotency key is a new call. */
  forgetSent(): void {
    this.#sources = this.#sources.map((source) =>
      source.store === undefined ? { ...source, mirror: new Mirror() } : source,
    );
  }

  /** Whether Redis keys of this shape have been seen with an expiry. */
  usuallyExpires(table: string): boolean {
    return this.#sources.some(({ mirror }) => mirror.tables.includes(table + EXPIRING));
  }

  async hasLockWait(): Promise<boolean> {
    return (await this.#each(async (store) => store.hasLockWait?.())).includes(true);
  }

  async sessionLocks(): Promise<number> {
    return (await this.#each(async (store) => store.sessionLocks?.() ?? 0)).reduce((sum, count) => sum + count, 0);
  }

  /** Each definition as an added row. */
  async schema(): Promise<readonly Change[]> {
    const all = await this.#each(async (store, { service, protocol }) =>
      ((await store.schema?.()) ?? []).map(
        (definition): Change => ({
          service: service.name,
          protocol,
          table: 'the schema',
          key: definition,
          before: undefined,
          after: JSON.stringify({ definition }),
        }),
      ),
    );
    return all.flat();
  }

  async close(): Promise<void> {
    await this.#each((store) => store.close());
    [this.#sources, this.#compared] = [[], []];
  }

  /** Tests make databases and schemas with random names, which must not enter the ids of findings. */
  #nameOf(table: string, protocol: CallProtocol): string {
    const isQualified = this.#application.hosting.tests && protocol in readers && !traitsOf(protocol).usuallyCaches;
    return isQualified ? table.replace(/^.*\./, '') : table;
  }

  #calledBy({ to }: TracedCall): Service | undefined {
    return this.#compared.find(({ nodes }) => nodes.includes(to));
  }

  #sourceOf(service: Service | undefined): Source | undefined {
    return this.#sources.find((source) => source.service === service);
  }

  /** The effect of a service that has a store of its own shows there. */
  #hasStore({ nodes }: Service): boolean {
    return nodes.some((node) => this.#callersOfStores.has(node));
  }

  #isOnlySent(service: Service, protocol: CallProtocol): boolean {
    return traitsOf(protocol).effect === 'sends' && !whyUndecoded(protocol) && !this.#hasStore(service);
  }

  #each<Result>(use: (store: Store, source: Source) => Promise<Result>): Promise<Result[]> {
    return Promise.all(
      this.#sources.flatMap((source) =>
        source.store === undefined
          ? []
          : [use(source.store, source).catch((thrown) => Promise.reject(unreadable(source.service.name, thrown)))],
      ),
    );
  }
}

function unreadable(service: string, thrown: unknown): Error {
  const remedy =
    thrown instanceof StoreTooLarge ? '' : `; with "ignore: [${service}]" responses and reads alone decide`;
  return new Error(`the data of ${service} cannot be read: ${(thrown as Error).message}${remedy}`, { cause: thrown });
}
