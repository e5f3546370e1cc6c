import { letRequestsGo, type SealedBlock } from './sealed-block.ts';
import type { Core } from './state.ts';

/** A node that keeps up builds on its head, or on the one block after it. */
const nextBlocks = 2;

/** Keeps a block only as its bytes, which hold its requests, too. */
export function keepAsBytes<State>(core: Core<State>, block: SealedBlock): void {
  // Nodes of one process share their blocks, and another may just be reading this one.
  if (core.outcomes === null) {
    letRequestsGo(block);
  }
}

/** A node that is behind holds all later blocks until it has closed the gap before them. */
export function keepAsBytesIfFar<State>(core: Core<State>, block: SealedBlock): void {
  if (block.header.height > core.head.sealed.header.height + nextBlocks) {
    keepAsBytes(core, block);
  }
}

/** A node judges only the proposal of its view. One that is behind judges none, and would keep a block for each view that it passes. */
export function dropPassedProposals<State>(core: Core<State>): void {
  for (const { view, own, proposals } of core.rounds.values()) {
    // A vote of an earlier life may be about one that waits.
    if (view < core.view && own.notarize === null) {
      proposals.clear();
    }
  }
}
