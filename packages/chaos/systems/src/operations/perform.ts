import type { Json } from '@qflow/checkers';
import { ABORTED, MISMATCH, type Outcome, type PlannedOperation } from '@qflow/core';
import { notUnderstood } from '../system/understood.ts';
import { Aborted, type Operations } from './operations.ts';
import { booleanOf, elementsOf, grantOf, idOf, integerOf, textOf, textsOf, WrongResult } from './results.ts';
import { type Context, transact } from './transactions.ts';

/** Carries out an operation of a workload. Errors of the system pass through, since only the caller knows which are sure. */
export async function perform<Connection>(
  operations: Operations<Connection>,
  connection: Connection,
  operation: PlannedOperation,
  context: Context,
): Promise<Outcome> {
  const name = nameOf(operation);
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
function nameOf({ f, key }: PlannedOperation): keyof Operations<never> {
  if (f === 'txn' || f === 'transfer' || (f === 'read' && key === undefined)) return 'transaction';
  if (f === 'read' && key?.endsWith('elements')) return 'elements';
  if (f === 'read' && key?.endsWith('increments')) return 'count';
  if (f === 'add' && key?.endsWith('increments')) return 'increment';
  return f === 'drain' ? 'messages' : (f as keyof Operations<never>);
}

/** Undefined stands for a mismatch. Registers, sets and counters arrive with the run's names; the others get them here. */
async function resultOf<Connection>(
  system: Required<Operations<Connection>>,
  connection: Connection,
  operation: PlannedOperation,
  context: Context,
): Promise<Json | undefined> {
  const { key = '', value } = operation;
  const { naming } = context;
  const plain = (message: string | null): Json => message && (naming.plain(message) ?? message);
  const name = nameOf(operation);
  switch (name) {
    case 'read': {
      const found = await system.read(connection, key);
      return Array.isArray(found) && found.length > 0 ? elementsOf(name, found) : textOf(name, found);
    }
    case 'write':
    case 'add':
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
