/** Longest wait for a plugin's code outside an experiment. Within one, the run's own bounds apply. */
export const PLUGIN_TIMEOUT_MS = 15_000;

/** @throws Error with `message` when `work` has not settled in time */
export async function withTimeout<Value>(
  work: () => Value | Promise<Value>,
  message: string,
  timeoutMs = PLUGIN_TIMEOUT_MS,
): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const expired = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(message)), timeoutMs);
  });
  try {
    return await Promise.race([work(), expired]);
  } finally {
    clearTimeout(timer);
  }
}
