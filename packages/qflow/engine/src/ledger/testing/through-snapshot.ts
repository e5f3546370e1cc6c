import type { Hash } from '../../merkle/domain.ts';
import { ledgerSnapshots } from '../snapshot.ts';
import type { LedgerState } from '../state.ts';

/** The state as a node has it that took it from a snapshot of many pieces. */
export function throughSnapshot(hash: Hash, state: LedgerState): LedgerState {
  const snapshots = ledgerSnapshots(hash);
  const outline = snapshots.outline(state, 64);
  const pieces = outline.map((piece) => snapshots.write(state, piece) as Uint8Array);
  return snapshots.assemble(outline, pieces).state;
}
