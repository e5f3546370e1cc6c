import type { OperationEvent } from '@qflow/checkers';
import { messageOf } from './bounded.ts';

export type Cause = NonNullable<OperationEvent['cause']>;

/** Begins the error of the cause `not-understood`. */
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
  { cause }: { readonly cause?: Cause; readonly error: string },
  tookMs: number,
  timeoutMs: number,
): Cause {
  if (cause !== undefined && cause !== 'other') return cause;
  return tookMs >= TIMED_OUT_FROM * timeoutMs ? 'timeout' : 'other';
}
