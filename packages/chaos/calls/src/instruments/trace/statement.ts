import type { TracedCall } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';

/** One call without its arguments. */
export interface Statement {
  readonly shape: string;
  readonly touches: readonly string[];
  /** Absent for a read, and for a write that has found no row. */
  readonly verb?: 'adds' | 'changes' | 'removes';
  readonly writes: readonly string[];
  /** It makes, alters, drops or truncates a table. */
  readonly isOfSchema?: true;
  /** It goes to a provider, a mail server or a broker. */
  readonly isSent?: true;
}

/** Tests make databases and schemas with random names. */
const unqualified = (table: string): string => table.replace(/^.*\./, '');

const changesSchema = ({ shape }: TracedCall): boolean => /^(create|alter|drop|truncate)\b/.test(shape);

export function verbOf(call: TracedCall): Statement['verb'] {
  const { kind, shape, protocol, outcome, isEmpty, isDurable, mayWrite } = call;
  if (traitsOf(protocol).effect === 'sends') return isDurable ? 'adds' : undefined;
  if (outcome !== 'ok' || !(mayWrite || (kind === 'write' && !isEmpty))) return undefined;
  if (changesSchema(call)) return undefined;
  if (/^insert\b/.test(shape) && !/ on (conflict|duplicate)\b/.test(shape)) return 'adds';
  return /^del/i.test(shape) ? 'removes' : 'changes';
}

export const isStatement = ({ kind }: TracedCall): boolean => kind === 'read' || kind === 'write';

export function statementOf(call: TracedCall): Statement {
  const { shape, touches, writes, protocol, to } = call;
  const verb = verbOf(call);
  const tables = (names: readonly string[]) => (traitsOf(protocol).hasTransactions ? names.map(unqualified) : names);
  // A stored function names no table.
  return {
    shape,
    touches: tables(touches),
    writes: writes.length > 0 ? tables(writes) : [to],
    ...(verb && { verb }),
    ...(changesSchema(call) && { isOfSchema: true }),
    ...(traitsOf(protocol).effect === 'sends' && { isSent: true }),
  };
}
