import type { Harming, Lifted, Undo } from '@qflow/core';
import { undoProcess } from '@qflow/host';
import type { NodeProcess } from './node-process.ts';

/** Undoes one thing on a cluster that this framework runs. Idempotent; what was captured decides, not what is there now. */
export async function undoOn(
  undo: Undo,
  byName: (name: string) => Pick<NodeProcess, 'state' | 'start'>,
  harmed: Pick<Harming, 'lift'>,
  lifted: Lifted = () => undefined,
  undoInRuntime = undoProcess,
): Promise<void> {
  switch (undo.undo) {
    case 'lift':
      await harmed.lift(undo, lifted);
      return;
    case 'processes.start':
      if (byName(undo.node).state() === 'gone') {
        await byName(undo.node).start(lifted);
      }
      return;
    default:
      if (!(await undoInRuntime(undo))) {
        lifted('before');
      }
  }
}
