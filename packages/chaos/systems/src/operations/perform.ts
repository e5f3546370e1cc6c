import type { Json } from '@qflow/checkers';
import { ABORTED, MISMATCH, type Outcome, onlyReads, type PlannedOperation } from '@qflow/core';
import { notUnderstood } from '../system/understood.ts';
import type { Context } from './context.ts';
import { Aborted, type Operations } from './operations.ts';
import {
  blockOf,
  booleanOf,
  deliveredOf,
  elementsOf,
  grantOf,
  idOf,
  integerOf,
  textOf,
  textsOf,
  WrongResult,
} from './results.ts';
import { transact } from './transactions.ts';

/** Carries out an operation of a workload. Errors of the system pass through, since only the caller knows which are sure. */
export async function perform<Connection>(
  operations: Operations<Connection>,
  connection: Connection,
  operation: PlannedOperation,
  context: Context,
): Promise<Outcome> {
  const name = nameOf(operation, operations);
  if (operations[name] === undefined)
    return { type: 'fail', error: `the target has no operation "${name}"`, cause: 'other' };
  try {
    const value = await resultOf(operations as Required<typeof operations>, connection, operation, context);
    return value === undefined ? { type: 'fail', error: MISMATCH, cause: 'status' } : { type: 'ok', value };
  } catch (thrown) {
    if (thrown instanceof Aborted) return { type: 'fail', error: ABORTED, cause: 'status' };
    if (thrown instanceof WrongResult) return { type: 'info', ...notUnderstood(thrown.message) };
    throw thrown;
  }
}

/** Histories use Jepsen's names, in which several workloads share `read` and `add`. */
export function nameOf({ f, key }: PlannedOperation, { insert }: Operations<never>): keyof Operations<never> {
  if (f === 'add' && insert !== undefined && /(^|-)d\d+$/.test(key ?? '')) return 'insert';
  if (f === 'keep' || f === 'fetch') return f === 'keep' ? 'put' : 'get';
  if (f === 'txn' || f === 'transfer' || (f === 'read' && key === undefined)) return 'transaction';
  if (f === 'read' && key?.endsWith('elements')) return 'elements';
  if (f === 'read' && key?.endsWith('increments')) return 'count';
  if (f === 'add' && key?.endsWith('increments')) return 'increment';
  return f === 'drain' ? 'messages' : (f as keyof Operations<never>);
}

const ofOwnNode = [
  'publish',
  'deliveries',
  'insert',
  'entries',
  'rename',
  'title',
  'put',
  'get',
  'slow',
  'block',
  'signer',
];

/** Whether the operation is about the client's own node, so that no other may get it. */
export const staysAtNode = (operation: PlannedOperation, operations: Operations<never>): boolean =>
  ofOwnNode.includes(nameOf(operation, operations));

/** Whether a missing response is a sure failure. */
export const changesNothing = (operation: PlannedOperation): boolean =>
  onlyReads(operation) || ['deliveries', 'entries', 'title', 'fetch', 'block', 'signer'].includes(operation.f);

/** The content of the block `b7/4096` is the run's value `b7`, filled up to that size. */
function contentOf(key: string, { naming }: Context): string {
  const [name = '', bytes = '0'] = key.split('/');
  return naming.value(name.padEnd(Number(bytes), '.'));
}

/** The topic of all events. */
const TOPIC = 'events';

/** Undefined stands for a mismatch. Registers, sets, counters and the entries of documents arrive with the run's names; the others get them here. */
async function resultOf<Connection>(
  system: Required<Operations<Connection>>,
  connection: Connection,
  operation: PlannedOperation,
  context: Context,
): Promise<Json | undefined> {
  const { key = '', value } = operation;
  const { naming } = context;
  const plain = (message: string | null): Json => message && (naming.plain(message) ?? message);
  const name = nameOf(operation, system);
  switch (name) {
    case 'read': {
      const found = await system.read(connection, key);
      return Array.isArray(found) && found.length > 0 ? elementsOf(name, found) : textOf(name, found);
    }
    case 'write':
    case 'add':
    case 'insert':
      await system[name](connection, key, String(value));
      return value;
    case 'cas': {
      const [expected, written] = value as readonly [string | null, string];
      return booleanOf(name, await system.cas(connection, key, expected, written)) ? value : undefined;
    }
    case 'elements':
      return elementsOf(name, await system.elements(connection, key));
    case 'increment':
      await system.increment(connection, key, Number(value));
      return value;
    case 'count':
      return integerOf(name, (await system.count(connection, key)) ?? 0);
    case 'generate':
      return idOf(name, await system.generate(connection, naming.key(key)));
    case 'acquire': {
      const lease = value as { holder: string; leaseMs: number };
      const grant = await system.acquire(connection, naming.key(key), lease);
      return grant ? { ...grantOf(grant), holder: lease.holder } : undefined;
    }
    case 'release':
      await system.release(connection, naming.key(key), value as { holder: string });
      return value;
    case 'enqueue':
      await system.enqueue(connection, naming.key(key), naming.value(String(value)));
      return value;
    case 'dequeue':
      return plain(textOf(name, await system.dequeue(connection, naming.key(key))));
    case 'messages':
      return textsOf(name, await system.messages(connection, naming.key(key))).map(plain);
    case 'publish':
      await context.subscriber.publish(String(value), () =>
        system.publish(connection, naming.key(TOPIC), naming.value(String(value))),
      );
      return value;
    case 'deliveries': {
      const listed = deliveredOf(await system.deliveries(connection, naming.key(TOPIC)));
      const own = listed.filter(({ message }) => naming.plain(message) !== null);
      return context.subscriber.read(own.map((event) => ({ ...event, message: naming.plain(event.message)! })));
    }
    case 'entries': {
      const entries = textsOf(name, await system.entries(connection, naming.key(key))).map(plain);
      return context.promises.ordered === true ? entries : entries.toSorted();
    }
    case 'rename':
      await system.rename(connection, naming.key(key), naming.value(String(value)));
      return value;
    case 'title':
      return plain(textOf(name, await system.title(connection, naming.key(key))));
    case 'put':
      context.hashes.set(key, idOf(name, await system.put(connection, contentOf(key, context))));
      return context.hashes.get(key)!;
    case 'get': {
      const hash = context.hashes.get(key);
      if (hash === undefined) return null;
      const content = textOf(name, await system.get(connection, hash));
      return content === null ? null : content === contentOf(key, context) ? 'right' : 'wrong';
    }
    case 'block':
      return blockOf(await system.block(connection, Number(value)));
    case 'signer':
      return idOf(name, await system.signer(connection));
    case 'slow':
      await system.slow(connection);
      return null;
    case 'transaction': {
      // A driver may run the body again after a conflict: the last attempt has committed.
      const attempts: (Json | undefined)[] = [];
      await system.transaction(connection, async (transaction) => {
        attempts.push(await transact(transaction, operation, context));
      });
      if (attempts.length === 0)
        throw new WrongResult('the operation "transaction" has to await its body, and pass its errors on');
      return attempts.at(-1);
    }
  }
}
