import type { ProcessIdentity } from '@qflow/core';
import { mainProcessesOf, signal, untilState } from '@qflow/host';
import type { StopRequest } from '../runtime.ts';

/** Time for wrappers to pass on the exit code, and for children to notice that their parent has gone. */
const restWithinMs = 1_000;

/** Stops a tree as a container is stopped. The signal is sent before the first `await`. */
export async function stopTree(tree: ProcessIdentity, { signal: name, port, graceMs }: StopRequest): Promise<void> {
  const main = mainProcessesOf(tree, name, port);
  for (const process of main) signal(process, name);
  try {
    await Promise.all(main.map((process) => untilState(process, ['gone'], graceMs)));
    await untilState(tree, ['gone'], restWithinMs);
  } catch {
    signal(tree, 'SIGKILL');
  }
}
