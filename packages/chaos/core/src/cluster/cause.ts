import type { OperationEvent } from '@qflow/checkers';
import { messageOf } from './bounded.ts';

export type Cause = NonNullable<OperationEvent['cause']>;

/** Begins the error of the cause `not-understood`. Clients of released versions state that cause by this prefix alone. */
export const NOT_UNDERSTOOD = 'answer not understood';

/** Codes and names of errors, as Node.js and `fetch` set them. */
const causesOfCodes: ReadonlyMap<unknown, Cause> = new Map([
  ...['ETIMEDOUT', 'TimeoutError', 'UND_ERR_CONNECT_TIMEOUT', 'UND_ERR_HEADERS_TIMEOUT', 'UND_ERR_BODY_TIMEOUT'].map(
    (code) => [code, 'timeout'] as const,
  ),
  ...['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'EADDRNOTAVAIL', 'ENOTFOUND'].map(
    (code) => [code, 'refused'] as const,
  ),
  ...['ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET'].map((code) => [code, 'reset'] as const),
]);

/** The error and the cause of an operation that ended by an exception. */
export function errorAndCauseOf(thrown: unknown): { readonly error: string; readonly cause: Cause } {
  const { code, name, cause: inner } = Object(thrown);
  const [cause = 'other'] = [code, name, inner?.code].flatMap((one) => causesOfCodes.get(one) ?? []);
  return { error: messageOf(thrown), cause };
}

/** A client's timer may fire slightly before the run's clock has reached the timeout. */
const TIMED_OUT_FROM = 0.95;

/** The cause that the history records. Where a client states none, the measured time tells a timeout. */
export function measuredCause(
  { cause, error }: { readonly cause?: Cause; readonly error: string },
  tookMs: number,
  timeoutMs: number,
): Cause {
  if (cause !== undefined && cause !== 'other') return cause;
  if (cause === undefined && error.startsWith(NOT_UNDERSTOOD)) return 'not-understood';
  return tookMs >= TIMED_OUT_FROM * timeoutMs ? 'timeout' : 'other';
}

/** Histories up to 0.2.0 have no causes. Their errors begin with words of the tool, and may go on to quote the server. */
const releasedWordings: readonly (readonly [RegExp, Cause])[] = [
  [new RegExp(`^${NOT_UNDERSTOOD}`), 'not-understood'],
  [/^[1-5]\d\d\b/, 'status'],
  [/^no (answer|response) within \d+ ms|^(connect |read )?ETIMEDOUT/, 'timeout'],
  [/^(connect )?(ECONNREFUSED|EHOSTUNREACH|ENETUNREACH)/, 'refused'],
  [/^(read |write )?(ECONNRESET|EPIPE)|^its answer broke off/, 'reset'],
];

/** Why an operation failed, also in a stored history. Undefined for one without an error. */
export function causeOf({ cause, error }: Pick<OperationEvent, 'cause' | 'error'>): Cause | undefined {
  if (cause !== undefined || error === undefined) return cause;
  return releasedWordings.find(([wording]) => wording.test(error))?.[1] ?? 'other';
}
