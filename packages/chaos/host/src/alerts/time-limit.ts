/** Aborted after so many milliseconds; it keeps no process alive. */
export function timeLimit(afterMs: number): AbortSignal {
  const over = new AbortController();
  setTimeout(() => over.abort(new Error(`${afterMs} ms have passed`)), afterMs).unref();
  return over.signal;
}
