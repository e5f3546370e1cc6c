import type { Io } from '@qflow/runner/terminal';

/** For runs inside a caller's process: prints nothing, collects errors in `errors`, and leaves the process's signals alone. */
export const quietIo = (errors: string[], signal?: AbortSignal): Io => ({
  environment: process.env,
  workingDirectory: process.cwd(),
  colors: false,
  out: () => undefined,
  error: (text) => void errors.push(text),
  columns: () => undefined,
  onSignal(heard) {
    const interrupt = (): void => heard('SIGINT');
    if (signal?.aborted) interrupt();
    signal?.addEventListener('abort', interrupt, { once: true });
    return () => signal?.removeEventListener('abort', interrupt);
  },
});
