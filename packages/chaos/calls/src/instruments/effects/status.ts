/** The end of an invocation as its caller sees it, in terms that fit every kind of entry. */
export interface Status {
  /**
   * `busy` asks for another try, and `invalid` blames the caller. `unavailable` turns the caller away on purpose.
   * `error` includes a broken connection.
   */
  readonly meaning:
    | 'ok'
    | 'elsewhere'
    | 'absent'
    | 'gone'
    | 'denied'
    | 'busy'
    | 'invalid'
    | 'unavailable'
    | 'error'
    | 'timeout';
  /** Such as an HTTP status, and 0 without one. An oracle only quotes it, or compares it with that of another run. */
  readonly code: number;
  /** A rate limit has turned the caller away. */
  readonly isThrottled?: true;
}

const meansAny =
  (...meanings: readonly Status['meaning'][]) =>
  (status: Status | undefined): boolean =>
    status !== undefined && meanings.includes(status.meaning);

export const isError = meansAny('unavailable', 'error', 'timeout');
export const findsNothing = meansAny('absent', 'gone');
export const blamesCaller = meansAny('absent', 'gone', 'denied', 'invalid');
