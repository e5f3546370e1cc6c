import type { Outcome } from '@qflow/core';
import type { Wire } from './wire.ts';

/** Asks one node, and no other: what it answers is what it has, whoever it is cut off from. */
export function askAlone<Reply>(
  wire: Wire,
  { node, withinMs }: { readonly node: number; readonly withinMs: number },
  ask: (signal: AbortSignal) => Promise<Reply>,
  conclude: (reply: Reply, node: string) => Outcome,
): Promise<Outcome> {
  const name = `n${node + 1}`;
  return new Promise((resolve) => {
    const giving = new AbortController();
    const cancel = wire.after(withinMs, () => {
      giving.abort('given up');
      resolve({ type: 'info', error: `no answer within ${withinMs} ms`, cause: 'timeout', node: name });
    });
    void ask(giving.signal).then((reply) => {
      cancel();
      resolve(conclude(reply, name));
    });
  });
}
