import { joinBytes } from '@qflow/engine';
import { greatestBulkInFlight } from '@qflow/ports';

/** So many bytes are acknowledged together: often enough that the sender never has to wait for more. */
const acknowledgedTogether = greatestBulkInFlight / 2;

/** A peer sends a message in more pieces than any message has. */
class MessageTooLarge extends Error {
  override readonly name = 'MessageTooLarge';
}

/**
 * Puts messages of bulk together again, and says through `acknowledge` how many bytes have been received.
 * Taking a piece throws MessageTooLarge once a message has more than `greatestBytes`.
 */
export function pieceReader(
  greatestBytes: number,
  onMessage: (message: Uint8Array) => void,
  acknowledge: (bytes: Uint8Array) => void,
): (kind: 'piece' | 'last-piece', payload: Uint8Array) => void {
  let pieces: Uint8Array[] = [];
  let size = 0;
  let unacknowledged = 0;

  return (kind, payload) => {
    size += payload.length;
    if (size > greatestBytes) {
      throw new MessageTooLarge(`a message of more than ${greatestBytes} bytes`);
    }
    unacknowledged += payload.length;
    if (unacknowledged >= acknowledgedTogether) {
      acknowledge(numberIn4Bytes(unacknowledged));
      unacknowledged = 0;
    }
    pieces.push(payload);
    if (kind === 'last-piece') {
      const message = pieces.length === 1 ? payload : joinBytes(pieces, size);
      pieces = [];
      size = 0;
      onMessage(message);
    }
  };
}

/** What an acknowledgement says; 0 for one that says nothing. */
export const bytesIn = (payload: Uint8Array): number =>
  payload.length === 4 ? Buffer.from(payload.buffer, payload.byteOffset, 4).readUInt32BE() : 0;

function numberIn4Bytes(value: number): Uint8Array {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
