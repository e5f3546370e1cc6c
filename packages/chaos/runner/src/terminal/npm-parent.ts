const pollMs = 100;

/** Who started this process: read before anything is loaded, since it may be gone by then. */
const parent = process.ppid;

/**
 * Calls `orphaned` once whoever started this process is gone, where npm or npx had a part in it: a signal that ends them
 * reaches the shell that they start, and nobody below it. Others may leave it running on purpose, as `nohup` does.
 */
export function watchNpmParent(
  environment: Readonly<Record<string, string | undefined>>,
  orphaned: () => void,
): () => void {
  if (environment.npm_command === undefined) return () => undefined;
  const watching = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watching);
    orphaned();
  }, pollMs);
  watching.unref();
  return () => clearInterval(watching);
}
