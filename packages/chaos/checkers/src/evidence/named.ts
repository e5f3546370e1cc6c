import { clientOf, type Operation } from '../history/operations.ts';
import { short } from './short.ts';

/** An operation as a sentence calls it, so that a reader finds it in the history: `"read 1" by process 2 at n3 (events 6–7)`. */
export function named(operation: Operation, what = inWords(operation)): string {
  const { invocation, completion } = operation;
  if (invocation.isAssumed) return `"${what}" from before the history`;
  const node = invocation.node === undefined ? '' : ` at ${invocation.node}`;
  const events =
    completion === undefined ? `event ${invocation.index}` : `events ${invocation.index}–${completion.index}`;
  return `"${what}" by process ${clientOf(operation)}${node} (${events})`;
}

const inWords = ({ f, value, result }: Operation): string =>
  `${f} ${short(JSON.stringify(f === 'cas' ? value : (result ?? value)), 40)}`;
