import type { BlockName } from './block.ts';
import { drop, noteUnpinned } from './held.ts';
import type { BlockCore } from './state.ts';
import type { BlockTurn } from './turn.ts';

/** When the next block may be collected; Infinity: none. */
export function nextCollectionMs({ unpinned, togetherSinceMs, settings }: BlockCore): number {
  const [oldest] = unpinned.values();
  return oldest === undefined ? Number.POSITIVE_INFINITY : Math.max(oldest, togetherSinceMs) + settings.unpinnedMs;
}

/**
 * Takes blocks from the disk that no pin has named for a while. A node that was cut off waits as long again: it may not
 * know of the latest pins.
 * @param awaitPins these stay: however long the ledger stands still, their pins take effect when it goes on
 */
export function collect(turn: BlockTurn, awaitPins: readonly BlockName[]): void {
  const { core } = turn;
  for (const block of awaitPins.filter((one) => core.unpinned.has(one))) {
    noteUnpinned(core, block);
  }
  let blocks = 0;
  while (nextCollectionMs(core) <= core.nowMs) {
    drop(turn, core.unpinned.keys().next().value as string);
    blocks += 1;
  }
  if (blocks > 0) {
    turn.trace('blocks-collected', { blocks });
  }
}
