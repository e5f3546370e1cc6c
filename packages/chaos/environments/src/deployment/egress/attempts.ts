import type { UnnamedAddress } from '@qflow/core';

export type Dialled = Pick<UnnamedAddress, 'host' | 'port'>;
export type Attempted = Omit<UnnamedAddress, 'node'>;

const MOST_ADDRESSES = 256;

/** As the adapters spell it: `host:port`, or the path of a Unix socket. */
export const targetOf = ({ host, port }: Dialled): string => (port === undefined ? host : `${host}:${port}`);

/** Counts the attempts of one node, by address. */
export class Attempts {
  readonly #byAddress = new Map<string, Attempted>();
  #newest = '';

  add({ host, port }: Dialled, count = 1): void {
    const wanted = `${host} ${port}`;
    if (!this.#byAddress.has(wanted) && this.#byAddress.size < MOST_ADDRESSES) {
      this.#byAddress.set(wanted, { host: printable(host), ...(port === undefined ? {} : { port }), attempts: 0 });
      this.#newest = wanted;
    }
    // Beyond the limit the newest address takes the count, so that no refusal goes unnoticed.
    const key = this.#byAddress.has(wanted) ? wanted : this.#newest;
    const known = this.#byAddress.get(key)!;
    this.#byAddress.set(key, { ...known, attempts: known.attempts + count });
  }

  all(): readonly Attempted[] {
    return [...this.#byAddress.values()];
  }
}

/** The application chooses the name, and a terminal shows it. */
const printable = (host: string): string =>
  host.slice(0, 253).replace(host.startsWith('/') ? /\p{C}/gu : /[^\p{L}\p{N}_.:%-]/gu, '?');
