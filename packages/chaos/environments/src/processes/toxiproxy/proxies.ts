import type { Listening } from './address.ts';
import { ApiError, asApiError } from './api-error.ts';
import { ControlledProxy, type ProxyBody, proxyBodyFrom, seedsFrom } from './proxy.ts';

/** What `populate` did: all proxies up to the one that it failed at. */
export interface Populated {
  readonly proxies: readonly ControlledProxy[];
  readonly error: ApiError | null;
}

/** All proxies by name. What is done to one waits for what is done to it already, and for nothing else. */
export class Proxies {
  readonly #listening: Listening;
  readonly #drawSeed: () => number;
  readonly #all = new Map<string, ControlledProxy>();
  readonly #turns = new Map<string, Promise<unknown>>();

  constructor(listening: Listening, seed: number) {
    this.#listening = listening;
    this.#drawSeed = seedsFrom(seed);
  }

  get all(): readonly ControlledProxy[] {
    return [...this.#all.values()];
  }

  get byName(): readonly ControlledProxy[] {
    return this.all.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  }

  /** @throws ApiError 404 */
  get(name: string): ControlledProxy {
    const found = this.#all.get(name);
    if (found === undefined) {
      throw new ApiError(404, 'proxy not found');
    }
    return found;
  }

  create(body: unknown): Promise<ControlledProxy> {
    const wanted = proxyBodyFrom(body);
    return this.#inTurn(wanted.name, async () => {
      if (this.#all.has(wanted.name)) {
        throw new ApiError(409, 'proxy already exists');
      }
      return this.#make(wanted);
    });
  }

  change(name: string, body: unknown): Promise<ControlledProxy> {
    return this.#inTurn(name, async () => {
      const proxy = this.get(name);
      const { listen, upstream, enabled } = proxy.toJson();
      await proxy.change(proxyBodyFrom(body, { name, listen, upstream, enabled }));
      return proxy;
    });
  }

  remove(name: string): Promise<void> {
    return this.#inTurn(name, async () => {
      const proxy = this.get(name);
      this.#all.delete(name);
      await proxy.disable();
    });
  }

  /**
   * Proxies that lead as asked stay as they are, the others are replaced. Nothing is touched when one lacks a name or an
   * upstream; one that cannot be made leaves those before it.
   */
  async populate(body: unknown): Promise<Populated> {
    const proxies: ControlledProxy[] = [];
    let place = 0;
    const naming = async <Result>(action: () => Result | Promise<Result>): Promise<Result> => {
      place += 1;
      try {
        return await action();
      } catch (error) {
        const { status, message } = asApiError(error);
        throw new ApiError(status, `${message} at proxy ${place}`);
      }
    };
    try {
      if (!Array.isArray(body)) {
        throw new ApiError(400, 'bad request body: an array of proxies is needed');
      }
      const wanted: ProxyBody[] = [];
      for (const one of body) {
        wanted.push(await naming(() => proxyBodyFrom(one)));
      }
      place = 0;
      for (const one of wanted) {
        proxies.push(await naming(() => this.#inTurn(one.name, () => this.#replace(one))));
      }
      return { proxies, error: null };
    } catch (error) {
      return { proxies, error: asApiError(error) };
    }
  }

  /** Enables every proxy and removes every toxic. */
  async reset(): Promise<void> {
    for (const { name } of this.all) {
      await this.#inTurn(name, async () => {
        const proxy = this.#all.get(name);
        for (const toxic of [...(proxy?.toxics.keys() ?? [])]) {
          proxy?.removeToxic(toxic);
        }
        await proxy?.enable();
      });
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#turns.values());
    await Promise.all(this.all.map((proxy) => proxy.disable()));
  }

  async #replace(wanted: ProxyBody): Promise<ControlledProxy> {
    const known = this.#all.get(wanted.name);
    if (known !== undefined && (await known.leadsAsIn(wanted))) {
      return known;
    }
    await known?.disable();
    return this.#make(wanted);
  }

  async #make(wanted: ProxyBody): Promise<ControlledProxy> {
    const proxy = new ControlledProxy(wanted, this.#listening, this.#drawSeed);
    await (wanted.enabled ? proxy.enable() : proxy.addresses());
    this.#all.set(wanted.name, proxy);
    return proxy;
  }

  #inTurn<Result>(name: string, action: () => Promise<Result>): Promise<Result> {
    const done = (this.#turns.get(name) ?? Promise.resolve()).then(action);
    const over = done.then(
      () => undefined,
      () => undefined,
    );
    this.#turns.set(name, over);
    void over.then(() => {
      if (this.#turns.get(name) === over) {
        this.#turns.delete(name);
      }
    });
    return done;
  }
}
