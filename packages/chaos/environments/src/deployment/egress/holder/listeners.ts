import { existsSync, readFileSync } from 'node:fs';
import { isLoopback } from '@qflow/host/child';
import { socketTable } from '@qflow/host/programs';
import type { Address } from '../../links/gate.ts';
import { keyOf, LOOPBACK } from '../addresses.ts';

const POLL_MS = 15;
const LONGEST_PAUSE_MS = 250;
const SCAN_EVERY_MS = 1_000;

const counters = ['/proc/net/sockstat', '/proc/net/sockstat6'].filter(existsSync);
const socketCounts = (): string => counters.map((path) => /TCP6?: inuse \d+/.exec(readFileSync(path, 'latin1'))).join();

const reachedAt = (host: string): readonly string[] =>
  ({ '0.0.0.0': ['127.0.0.1'], '::': LOOPBACK })[host] ?? [host].filter(isLoopback);

/** Follows the addresses on loopback at which the programs of this namespace listen. */
export class Listeners {
  /** Also those that are closed by now. */
  readonly ports = new Set<number>();
  readonly #exits: Set<string>;
  readonly #onScan: (addresses: ReadonlyMap<string, Address>) => Promise<void>;
  #known: ReadonlyMap<string, Address> = new Map();
  #last = { counts: '', atMs: 0 };
  #pauseMs = POLL_MS;
  #timer: NodeJS.Timeout | undefined;
  #scanning = Promise.resolve();

  constructor(exits: readonly Address[], onScan: (addresses: ReadonlyMap<string, Address>) => Promise<void>) {
    this.#exits = new Set(exits.map(keyOf));
    this.#onScan = onScan;
  }

  /** For an exit that opens later than the namespace. */
  ignore(exit: Address): void {
    this.#exits.add(keyOf(exit));
  }

  /** Scans now, and polls quickly for a while. */
  refresh(): Promise<void> {
    this.#pauseMs = POLL_MS;
    return this.#scan();
  }

  /** A scan goes through the sockets of the whole machine, while their number in this namespace costs microseconds. */
  #poll(): void {
    if (socketCounts() !== this.#last.counts || performance.now() - this.#last.atMs > SCAN_EVERY_MS) void this.#scan();
    else this.#timer?.refresh();
  }

  #scan(): Promise<void> {
    this.#scanning = this.#scanning.then(async () => {
      clearTimeout(this.#timer);
      this.#last = { counts: socketCounts(), atMs: performance.now() };
      const found = await this.#read();
      // A reading may skip a line, so a listener is gone only if two agree.
      const isAnyMissing = [...this.#known.keys()].some((key) => !found.has(key));
      this.#known = isAnyMissing ? new Map([...found, ...(await this.#read())]) : found;
      for (const { port } of this.#known.values()) this.ports.add(port);
      await this.#onScan(this.#known);
      this.#pauseMs = isAnyMissing ? POLL_MS : Math.min(this.#pauseMs * 1.2, LONGEST_PAUSE_MS);
      this.#timer = setTimeout(() => this.#poll(), this.#pauseMs);
    });
    return this.#scanning;
  }

  async #read(): Promise<ReadonlyMap<string, Address>> {
    const addresses = (await socketTable('tcp'))
      .filter(({ isListening }) => isListening)
      .flatMap(({ local }) => reachedAt(local.host).map((host) => ({ host, port: local.port })));
    return new Map(addresses.filter((one) => !this.#exits.has(keyOf(one))).map((one) => [keyOf(one), one]));
  }
}
