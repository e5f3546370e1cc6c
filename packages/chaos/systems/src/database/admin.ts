import { messageOf, type Observation } from '@qflow/core';
import type { NodePlace } from '../system/place.ts';
import { Deadline } from './deadline.ts';
import { type DatabaseNode, type DatabaseOptions, LEAD, type NodeHook, PROMOTE } from './options.ts';
import { Pool } from './pool.ts';
import type { Traits } from './traits.ts';

/** Sets up, observes and operates one cluster, over connections that no workload waits on. */
export class Admin<Connection> {
  readonly #options: DatabaseOptions<Connection>;
  readonly #traits: Traits<Connection>;
  readonly #pools = new Map<string, Pool<Connection>>();
  readonly #stopped = new AbortController();
  #places: readonly NodePlace[] = [];
  #primary = 0;
  #isSetUp = false;

  constructor(options: DatabaseOptions<Connection>, traits: Traits<Connection> = {}) {
    this.#options = options;
    this.#traits = traits;
  }

  /** Adds the roles to a place, and keeps the places for the hooks. */
  nodeAt(place: NodePlace): DatabaseNode {
    this.#places = place.nodes;
    return { ...place, primary: place.nodes[this.#primary]! };
  }

  poolAt(endpoint: string, user: 'clients' | 'admin' | 'slow'): Pool<Connection> {
    const key = `${user} ${endpoint}`;
    if (!this.#pools.has(key)) {
      const { connect, close } = this.#options;
      const { hostname, port } = new URL(endpoint);
      this.#pools.set(
        key,
        new Pool(
          () => connect({ host: hostname, port: Number(port) }),
          close,
          this.#traits.isSessionless || user === 'slow' ? Infinity : undefined,
        ),
      );
    }
    return this.#pools.get(key)!;
  }

  async observe(endpoint: string, index: number, withinMs: number): Promise<Omit<Observation, 'node'>> {
    const { ping, isLeader } = this.#options;
    const { observe } = this.#traits;
    const leads = this.#isSetUp ? isLeader : undefined;
    // Without a request, only a new connection shows that the node responds.
    if ((observe ?? ping ?? leads) === undefined) this.poolAt(endpoint, 'admin').discardIdle();
    try {
      return await this.#call(endpoint, index, new Deadline(withinMs), async (connection, node) => {
        if (observe !== undefined) return observe(connection, node);
        await ping?.(connection, node);
        return { answered: true, ...((await leads?.(connection, node)) ? { leader: node.name } : {}) };
      });
    } catch (error) {
      return { answered: false, cause: messageOf(error) };
    }
  }

  async setUp(endpoint: string, withinMs: number): Promise<void> {
    const { setup } = this.#options;
    if (setup !== undefined) await this.untilDone('setup', setup, endpoint, 0, withinMs);
    this.#isSetUp = true;
  }

  step(name: string, endpoint: string, index: number, withinMs: number): Promise<void> {
    const { steps = {}, isLeader } = this.#options;
    const run = steps[name]!;
    const takeOver: NodeHook<Connection> = async (connection, node) => {
      // First, since a promotion may succeed without a response, and the old primary must not start as a second one.
      if (name === PROMOTE) this.#primary = index;
      if (!(await isLeader!(connection, node))) await run(connection, node);
      if (!(await isLeader!(connection, node))) throw new Error(`${node.name} does not lead`);
    };
    return this.untilDone(name, name === PROMOTE || name === LEAD ? takeOver : run, endpoint, index, withinMs);
  }

  async untilDone(name: string, hook: NodeHook<Connection>, endpoint: string, index: number, withinMs: number) {
    const deadline = new Deadline(withinMs);
    try {
      await deadline.retry(() => this.#call(endpoint, index, deadline, hook), this.#stopped.signal);
    } catch (error) {
      throw new Error(`"${name}" did not succeed on n${index + 1} within ${withinMs} ms: ${messageOf(error)}`);
    }
  }

  close(): void {
    this.#stopped.abort();
    for (const pool of this.#pools.values()) pool.close();
  }

  async #call<Result>(
    endpoint: string,
    index: number,
    deadline: Deadline,
    hook: (connection: Connection, node: DatabaseNode) => Result | Promise<Result>,
  ): Promise<Result> {
    const pool = this.poolAt(endpoint, 'admin');
    const lease = await pool.acquire(deadline);
    try {
      this.#traits.begin?.(lease.connection, deadline.leftMs);
      const result = await deadline.race(hook(lease.connection, this.nodeAt(this.#places[index]!)));
      pool.release(lease);
      return result;
    } catch (error) {
      pool.discard(lease);
      pool.discardIdle();
      throw error;
    }
  }
}
