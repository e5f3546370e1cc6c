import type { OperationEvent } from '@qflow/checkers';
import { type Cause, NOT_UNDERSTOOD } from './cause.ts';

/** Histories up to 0.2.0 have no causes. Their errors begin with words of the tool, and may go on to quote the server. */
const wordings: readonly (readonly [RegExp, Cause])[] = [
  [new RegExp(`^${NOT_UNDERSTOOD}`), 'not-understood'],
  [/^[1-5]\d\d\b/, 'status'],
  [/^no (answer|response) within \d+ ms|^(connect |read )?ETIMEDOUT/, 'timeout'],
  [/^(connect )?(ECONNREFUSED|EHOSTUNREACH|ENETUNREACH)/, 'refused'],
  [/^(read |write )?(ECONNRESET|EPIPE)|^its answer broke off/, 'reset'],
];

/** Why an operation failed, also in a stored history. Undefined for one without an error. */
export function causeOf({ cause, error }: Pick<OperationEvent, 'cause' | 'error'>): Cause | undefined {
  if (cause !== undefined || error === undefined) return cause;
  return wordings.find(([wording]) => wording.test(error))?.[1] ?? 'other';
}
