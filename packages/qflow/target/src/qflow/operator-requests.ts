import type { Outcome, PlannedOperation } from '@qflow/core';
import { cidOf, type Operation, type Request } from '@qflow/engine';
import type { Verifier } from '@qflow/ports';
import { askAlone } from './ask-alone.ts';
import { contentOf } from './blocks.ts';
import type { BlockReply, Reply, Wire } from './wire.ts';
import { outcomeOfFailure } from './wire.ts';

interface Operator {
  readonly wire: Wire;
  readonly first: number;
  readonly hash: Verifier['hash'];
  named(operation: Operation): Request;
}

export const isOperatorRequest = ({ f }: PlannedOperation): boolean =>
  ['pins', 'put-block', 'write-at-node'].includes(f);

/** Sends one request to one node, without a retry: its own response is the subject. */
export function sendOperatorRequest(
  { wire, first: node, hash, named }: Operator,
  { f, key = '', value }: PlannedOperation,
  withinMs: number,
): Promise<Outcome> {
  async function send(signal: AbortSignal): Promise<Reply | BlockReply> {
    if (f === 'write-at-node') return wire.ask(node, named({ kind: 'write', key, value: String(value) }), { signal });
    if (f === 'pins')
      return wire.listPins?.(node, signal) ?? { kind: 'refused', reason: 'only the HTTP API lists pins' };
    const content = contentOf(key);
    return wire.askBlock(node, { block: cidOf(hash(content)), content }, signal);
  }
  return askAlone(wire, { node, withinMs }, send, (reply, name) =>
    'reason' in reply ? outcomeOfFailure(reply, name) : { type: 'ok', value: null, node: name },
  );
}
