import type { Statement } from '../sql/statement.ts';
import { message } from './messages.ts';

const controlsTransaction = ({ kind }: Statement): boolean =>
  kind === 'begin' || kind === 'commit' || kind === 'rollback';

/** A text such as `begin; select …; insert …; commit`. */
export const hasOwnTransaction = (statements: readonly Statement[]): boolean =>
  statements[0]?.kind === 'begin' && statements.at(-1)!.kind === 'commit';

/** Whether a call is one transaction that writes. The server runs all statements of a simple query in one, also without a BEGIN. */
export function canSplit(statements: readonly Statement[], isSimple: boolean): boolean {
  if (!statements.some(({ isPlainWrite }) => isPlainWrite)) return false;
  if (!isSimple) return statements.every(({ isPlainWrite }) => isPlainWrite);
  const inner = hasOwnTransaction(statements) ? statements.slice(1, -1) : statements;
  return !inner.some((one) => controlsTransaction(one) || one.shape.startsWith('copy '));
}

/** An extended query commits at its Sync, and a Flush brings its results before that. A simple one needs a transaction, or has its own. */
export function split(request: Buffer, statements: readonly Statement[], isSimple: boolean) {
  if (!isSimple)
    return { run: Buffer.concat([request.subarray(0, -5), message('H', '')]), commit: request.subarray(-5) };
  if (!hasOwnTransaction(statements))
    return { run: Buffer.concat([message('Q', 'begin\0'), request]), commit: message('Q', 'commit\0') };
  const text = request.toString('latin1', 5);
  const { index } = statements.at(-1)!;
  return { run: message('Q', `${text.slice(0, index)}\0`), commit: message('Q', text.slice(index)) };
}
