import type { Harming, Lifted, ProcessIdentity, Undo } from '@qflow/core';
import { goOn } from './controls.ts';
import type { SimulatedNode } from './simulated-node.ts';

/** Undoes one thing in a simulated cluster. Idempotent; keyed on what was captured, as on a real machine. */
export async function undoIn(
  undo: Undo,
  nodes: readonly SimulatedNode[],
  byName: (name: string) => SimulatedNode,
  harmed: Pick<Harming, 'lift'>,
  lifted?: Lifted,
): Promise<void> {
  const living = (process: ProcessIdentity): SimulatedNode | undefined =>
    nodes.find((node) => node.state() !== 'gone' && node.identity().pid === process.pid);

  switch (undo.undo) {
    case 'processes.resume':
      goOn(living(undo.process));
      return;
    case 'processes.end':
      living(undo.process)?.crash();
      return;
    // Nothing outside a simulated world is attached to.
    case 'processes.launch':
      return;
    case 'processes.start':
      if (byName(undo.node).state() === 'gone') {
        byName(undo.node).start();
      }
      return;
    case 'lift':
      await harmed.lift(undo, lifted);
      return;
  }
}
