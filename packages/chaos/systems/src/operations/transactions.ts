import type { Json } from '@qflow/checkers';
import { hasSnapshots, type PlannedOperation } from '@qflow/core';
import type { Context } from './context.ts';
import type { Transaction } from './operations.ts';
import { textOf, WrongResult } from './results.ts';

type Step = readonly [f: 'r' | 'w' | 'append', key: string, value: string];
type Transfer = Readonly<{ from: string; to: string; amount: number; opening: number }>;

/** Runs a `txn`, a `transfer` or a `read` of balances in an open transaction. Undefined: the account holds too little. */
export async function transact(
  transaction: Transaction,
  { f, value }: PlannedOperation,
  context: Context,
): Promise<Json | undefined> {
  const store = storeOf(transaction, context);
  if (f === 'txn') return runSteps(store, value as readonly Step[]);
  const balance = async (account: string, opening: number): Promise<number> =>
    Number((await store.read(account)) ?? opening);
  if (f === 'read') {
    const balances: Record<string, number> = {};
    for (const [account, opening] of Object.entries(value as Record<string, number>))
      balances[account] = await balance(account, opening);
    return balances;
  }
  const { from, to, amount, opening } = value as Transfer;
  const changed = { [from]: (await balance(from, opening)) - amount, [to]: (await balance(to, opening)) + amount };
  if (changed[from]! < 0) return undefined;
  // One order for all writers avoids deadlocks, which servers take long to detect.
  for (const account of [from, to].sort()) await store.write(account, String(changed[account]));
  return value;
}

function storeOf(transaction: Transaction, { naming, promises: { isolation } }: Context) {
  const read = async (key: string) => textOf('read of a transaction', await transaction.read(naming.key(key)));
  const write = (key: string, text: string) => transaction.write(naming.key(key), text);
  async function append(key: string, text: string): Promise<unknown> {
    if (transaction.append !== undefined) return transaction.append(naming.key(key), text);
    if (!hasSnapshots(isolation))
      throw new WrongResult(`${isolation} allows lost updates, so a transaction needs "append"`);
    return write(key, `${(await read(key)) ?? ''}${text}`);
  }
  return { read, write, append };
}

/** A list is stored as text, with a comma after each element. Registers hold no commas. */
async function runSteps(store: ReturnType<typeof storeOf>, steps: readonly Step[]): Promise<Json> {
  const done: Json[] = [];
  for (const [f, key, value] of steps) {
    if (f === 'r') {
      const text = await store.read(key);
      done.push([f, key, text?.includes(',') ? text.split(',').filter((element) => element !== '') : text || null]);
    } else {
      await (f === 'w' ? store.write(key, value) : store.append(key, `${value},`));
      done.push([f, key, value]);
    }
  }
  return done;
}
