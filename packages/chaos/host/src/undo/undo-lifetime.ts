import { stateOf } from '../processes/identity.ts';
import type { OpenEntry } from './journal-lines.ts';
import { isIdentity } from './run-records.ts';
import { processUndoIn } from './undo-executors.ts';

/** Faults that exist only inside the cluster's processes or the framework. */
const faultsInsideCluster = /^(links\..+|processes\.slow|disks\.flip)$/;

/**
 * Whether the fault of this entry is gone, once the cluster's processes are verified to be ended or restored.
 * Any other entry stays open until its own undo is verified.
 */
export function endsWithCluster({ undo }: OpenEntry): boolean {
  switch (undo.undo) {
    case 'processes.start':
      return typeof undo.node === 'string';
    case 'processes.end':
    case 'processes.resume':
    case 'processes.launch':
      return processUndoIn(undo) !== null;
    case 'lift':
      return (
        undo.endsWithCluster === true ||
        (typeof undo.harm === 'string' && faultsInsideCluster.test(undo.harm)) ||
        (isIdentity(undo.process) && stateOf(undo.process) === 'gone')
      );
    default:
      return false;
  }
}
