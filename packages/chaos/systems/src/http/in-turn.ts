import { type ClientRequest, type ClusterNode, clusterNodesOf } from '@qflow/core';
import { type Exchange, type ExchangeOptions, exchange } from './exchange.ts';
import type { PlainRequest } from './request-template.ts';

/** What came of a request, and the node that it came from. */
export interface Asked {
  readonly answer: Exchange;
  readonly node: string;
}

/** The nodes that a client may send requests to. */
export interface Route extends Pick<ClientRequest, 'first' | 'endpoints'> {
  /** Default: all nodes, named n1, n2 and so on. */
  readonly servers?: readonly ClusterNode[];
}

/** The client's own server comes first. */
export function serversInTurn({ first, endpoints, servers = clusterNodesOf({}, endpoints().length) }: Route) {
  return [...servers.filter(({ index }) => index >= first), ...servers.filter(({ index }) => index < first)];
}

/** Asks a node, and the next one only where nobody took the connection: nothing is ever sent twice. */
export async function askInTurn(
  route: Route,
  request: PlainRequest,
  withinMs: number,
  options: ExchangeOptions,
): Promise<Asked> {
  const endMs = performance.now() + withinMs;
  const bases = route.endpoints();
  const servers = serversInTurn(route);
  let last: Asked = {
    answer: { came: 'refusal', why: 'every node is down', cause: 'refused' },
    node: servers[0]!.name,
  };
  for (const { index, name } of servers) {
    const base = bases[index];
    if (base === null || base === undefined) continue;
    const answer = await exchange(base, request, Math.max(1, endMs - performance.now()), options);
    last = { answer, node: name };
    if (answer.came !== 'refusal') break;
  }
  return last;
}
