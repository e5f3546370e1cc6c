import type { ClientRequest } from '@qflow/core';
import { type Exchange, type ExchangeOptions, exchange } from './exchange.ts';
import type { PlainRequest } from './request-template.ts';

/** What came of a request, and the node that it came from. */
export interface Asked {
  readonly answer: Exchange;
  readonly node: string;
}

/** Asks a node, and the next one only where nobody took the connection: nothing is ever sent twice. */
export async function askInTurn(
  { first, endpoints }: Pick<ClientRequest, 'first' | 'endpoints'>,
  request: PlainRequest,
  withinMs: number,
  options: ExchangeOptions,
): Promise<Asked> {
  const endMs = performance.now() + withinMs;
  const bases = endpoints();
  let last: Asked = { answer: { came: 'refusal', why: 'every node is down' }, node: `n${first + 1}` };
  for (let place = 0; place < bases.length; place++) {
    const index = (first + place) % bases.length;
    const base = bases[index];
    if (base === null || base === undefined) continue;
    const answer = await exchange(base, request, Math.max(1, endMs - performance.now()), options);
    last = { answer, node: `n${index + 1}` };
    if (answer.came !== 'refusal') break;
  }
  return last;
}
