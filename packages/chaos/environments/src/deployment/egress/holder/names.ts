import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { hostname } from 'node:os';
import type { Egress } from '@qflow/core';
import dns from 'dns-packet';
import { addressNumbered, routedAddressOf } from '../addresses.ts';
import { Attempts } from '../attempts.ts';

/** Resolvers also ask here where resolv.conf is missing. */
export const NAME_SERVER = '127.0.0.1';
/** Without a search domain, resolvers take that of the machine's name. Queries under this one are known to be noise. */
export const SEARCH_DOMAIN = 'search.invalid';
const NO_SUCH_NAME = 3;
const MOST_NAMES = 1_024;

/** The name server of a namespace. It asks no other. */
export class Names {
  /** Of the names that no route has. */
  readonly lookups = new Attempts();
  readonly #routes: Egress['routes'];
  readonly #resolvesAll: boolean;
  readonly #unnamed = new Map<string, string>();
  readonly #byAddress = new Map<string, string>();

  /** @param resolvesAll Unnamed hosts get addresses too. Each refusal then shows with its port, while Java would cache a failed lookup. */
  constructor(routes: Egress['routes'], resolvesAll: boolean) {
    this.#routes = routes;
    this.#resolvesAll = resolvesAll;
  }

  /** The first name that got this address. */
  nameOf(address: string): string | undefined {
    return this.#byAddress.get(address);
  }

  async listen(): Promise<void> {
    const socket = createSocket('udp4', (query, { address, port }) => {
      try {
        socket.send(this.#responseTo(query), port, address);
      } catch {
        // A malformed query gets no response.
      }
    });
    await once(socket.on('error', () => undefined).bind(53, NAME_SERVER), 'listening');
  }

  #responseTo(query: Buffer): Buffer {
    const { id, questions = [] } = dns.decode(query);
    const { name, type } = questions[0]!;
    const data = this.#resolve(name.toLowerCase());
    return dns.encode({
      type: 'response',
      id,
      flags: dns.RECURSION_DESIRED | dns.RECURSION_AVAILABLE | (data === undefined ? NO_SUCH_NAME : 0),
      questions,
      answers: data !== undefined && type === 'A' ? [{ type, name, data }] : [],
    });
  }

  #resolve(name: string): string | undefined {
    const routed = routedAddressOf(name, this.#routes);
    if (routed !== undefined) return this.#given(routed, name);
    if (/(^|\.)localhost$/.test(name) || name === hostname().toLowerCase()) return '127.0.0.1';
    if (name.endsWith(`.${SEARCH_DOMAIN}`) || /\.(in-addr|ip6)\.arpa$/.test(name)) return undefined;
    this.lookups.add({ host: name });
    if (this.#resolvesAll && !this.#unnamed.has(name) && this.#unnamed.size < MOST_NAMES)
      this.#unnamed.set(name, this.#given(addressNumbered(this.#routes.length + this.#unnamed.size), name));
    return this.#unnamed.get(name);
  }

  #given(address: string, name: string): string {
    if (!this.#byAddress.has(address)) this.#byAddress.set(address, name);
    return address;
  }
}
