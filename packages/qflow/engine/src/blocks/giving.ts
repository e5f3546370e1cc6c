import type { Clock, Network, NodeIndex, Timer } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import type { BlockName } from './block.ts';
import type { BlockDisk } from './disk.ts';
import { type BlockMessage, blockMessageCodec, messageBounds, trafficOf } from './message.ts';

/** So much of blocks waits for one peer: half of the room that all bulk has. */
const waitingBytes = 256 * 1024;
const lookAgainMs = 4;
/** Who asks for more at a time is not heard. */
const greatestAsked = 1_024;

/** What one peer asked for. */
interface Asked {
  readonly blocks: BlockName[];
  /** The first of them, once a piece of it was sent. */
  begun: { readonly block: BlockName; readonly content: Uint8Array; offset: number } | null;
  timer: Timer | null;
}

/** Gives blocks to peers in pieces, no faster than their links take them. */
export interface Giving {
  give(to: NodeIndex, block: BlockName): void;
  /** The link is gone, and whoever wants something asks again. */
  forget(peer: NodeIndex): void;
  stop(): void;
}

/** @param read gives null where this node does not have the block */
export function createGiving(network: Network, clock: Clock, read: BlockDisk['read']): Giving {
  const peers = new Map<NodeIndex, Asked>();

  const send = (to: NodeIndex, message: BlockMessage): void =>
    network.send(to, encode(blockMessageCodec, message), trafficOf(message));

  function goOn(to: NodeIndex, asked: Asked): void {
    asked.timer = null;
    while (asked.begun !== null || asked.blocks.length > 0) {
      if (network.waiting(to).bulk > waitingBytes) {
        asked.timer = clock.after(lookAgainMs, () => goOn(to, asked));
        return;
      }
      asked.begun ??= begin(to, asked.blocks.shift() as BlockName);
      if (asked.begun !== null) {
        const { block, content, offset } = asked.begun;
        const piece = content.subarray(offset, offset + messageBounds.pieceBytes);
        send(to, { type: 'block-piece', block, size: content.length, offset, content: piece });
        asked.begun.offset += messageBounds.pieceBytes;
        asked.begun = asked.begun.offset < content.length ? asked.begun : null;
      }
    }
  }

  function begin(to: NodeIndex, block: BlockName): Asked['begun'] {
    const content = read(block);
    if (content === null) {
      send(to, { type: 'block-lacking', block });
      return null;
    }
    // To say that it lacks the block would make others call it lost. Who hears nothing asks elsewhere, and here again.
    return content === 'unreadable' ? null : { block, content, offset: 0 };
  }

  function forget(peer: NodeIndex): void {
    peers.get(peer)?.timer?.cancel();
    peers.delete(peer);
  }

  return {
    give(to, block) {
      const asked = peers.get(to) ?? { blocks: [], begun: null, timer: null };
      peers.set(to, asked);
      if (asked.blocks.length < greatestAsked && !asked.blocks.includes(block)) {
        asked.blocks.push(block);
      }
      if (asked.timer === null) {
        goOn(to, asked);
      }
    },
    forget,
    stop() {
      for (const peer of [...peers.keys()]) {
        forget(peer);
      }
    },
  };
}
