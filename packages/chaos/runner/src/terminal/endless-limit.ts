/** CPU time that a simulated run may use within one virtual millisecond. Most whole runs take less. */
const LIMIT_CPU_MS = 10_000;

let isOn = false;

/** Only the command turns this on. In a user's program, the code that keeps the thread busy may be none of the run's. */
export function stopEndlessRuns(): void {
  isOn = true;
}

export const endlessLimit = (): { readonly endlessAfterCpuMs?: number } =>
  isOn ? { endlessAfterCpuMs: LIMIT_CPU_MS } : {};
