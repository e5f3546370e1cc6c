import { EventEmitter } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { hostClock, type Polling, until } from '@qflow/host';
import type { Kubectl } from './kubectl.ts';
import type { ApiObject } from './objects.ts';

/** The server ends each request after this time, and with it a kubectl that has outlived the framework. */
const WATCH_SECONDS = 20;
const RETRY_MS = 500;

/** A live copy of some objects. Emits `change` with each new or last state, and `broken` while it cannot be kept. */
export class Watch<Item extends ApiObject> extends EventEmitter<{ change: [Item]; broken: [Error] }> {
  /** By UID. */
  readonly items = new Map<string, Item>();
  readonly #kubectl: Kubectl;
  readonly #resource: string;
  readonly #query: Readonly<Record<string, string>>;
  #version = '';
  #isClosed = false;
  #endStream = (): void => undefined;

  constructor(kubectl: Kubectl, resource: string, query: Readonly<Record<string, string>>) {
    super();
    this.#kubectl = kubectl;
    this.#resource = resource;
    this.#query = query;
  }

  async open(): Promise<this> {
    await this.#list();
    void this.#follow();
    return this;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#endStream();
  }

  async #list(): Promise<void> {
    const list = await this.#kubectl.get<ApiObject & { items: Item[] }>(this.#resource, this.#query);
    const former = [...this.items.values()];
    this.#version = list.metadata.resourceVersion;
    this.items.clear();
    for (const item of list.items) this.items.set(item.metadata.uid, item);
    const deleted = former.filter(({ metadata }) => !this.items.has(metadata.uid));
    for (const item of [...deleted, ...list.items]) this.emit('change', item);
  }

  async #follow(): Promise<void> {
    while (!this.#isClosed) {
      if ((await this.#stream().catch(() => false)) || this.#isClosed) continue;
      await this.#list().catch((error: Error) => this.emit('broken', error));
      await sleep(RETRY_MS);
    }
  }

  /** Resolves with whether the next request can go on where this one has ended. */
  async #stream(): Promise<boolean> {
    const query = { ...this.#query, watch: '1', resourceVersion: this.#version, timeoutSeconds: `${WATCH_SECONDS}` };
    const url = this.#kubectl.url(this.#resource, query);
    const child = this.#kubectl.spawn(['get', `--request-timeout=${2 * WATCH_SECONDS}s`, '--raw', url]);
    const exited = new Promise((resolve) => child.once('close', resolve));
    this.#endStream = () => void child.kill();
    child.stderr.resume();
    try {
      for await (const line of createInterface({ input: child.stdout })) {
        const { type, object } = JSON.parse(line) as { type: string; object: Item };
        if (type === 'ERROR') return false;
        this.#version = object.metadata.resourceVersion;
        if (type === 'DELETED') this.items.delete(object.metadata.uid);
        else this.items.set(object.metadata.uid, object);
        this.emit('change', object);
      }
      return (await exited) === 0;
    } finally {
      child.kill();
    }
  }
}

/** Resolves once `obstacle` returns null. @throws Error with the last obstacle after `withinMs` */
export async function untilClear(obstacle: () => string | null | Promise<string | null>, polling: Polling) {
  let found: string | null = null;
  async function isClear(): Promise<boolean> {
    found = await obstacle();
    return found === null;
  }
  if (!(await until(hostClock, isClear, polling))) throw new Error(`${found} after ${polling.withinMs / 1_000} s`);
}
