import { greatestBulkInFlight } from '@qflow/ports';

/** What is urgent may wait so much longer behind bulk than on an idle link, where that takes more than `greatestBulkInFlight`. */
const targetMs = 20;
/** A link that becomes narrow has no more than this to carry first. */
const greatestBytes = 8 * greatestBulkInFlight;

/**
 * How much bulk may be under way to one peer. Links between sites take tens of milliseconds to acknowledge
 * anything: with a fixed bound they would stand idle. So it grows while acknowledgements come about as soon as they ever did,
 * and shrinks when bulk begins to queue, as in LEDBAT (RFC 6817).
 */
export interface BulkWindow {
  hasRoomFor(bytes: number): boolean;
  sent(bytes: number): void;
  /** The peer has received so many bytes, in the order of sending. */
  acknowledged(bytes: number): void;
}

export function createBulkWindow(nowMs: () => number): BulkWindow {
  let window = greatestBulkInFlight;
  let inFlight = 0;
  let leastMs = Number.POSITIVE_INFINITY;
  const pieces: { bytes: number; readonly sentMs: number }[] = [];

  return {
    hasRoomFor: (bytes) => inFlight === 0 || inFlight + bytes <= window,

    sent(bytes) {
      inFlight += bytes;
      pieces.push({ bytes, sentMs: nowMs() });
    },

    acknowledged(count) {
      // A peer may say more than is true.
      const received = Math.min(count, inFlight);
      if (received === 0) {
        return;
      }
      inFlight -= received;
      let tookMs = 0;
      for (let left = received; left > 0;) {
        const [first] = pieces;
        const taken = Math.min(left, first!.bytes);
        tookMs = nowMs() - first!.sentMs;
        first!.bytes -= taken;
        left -= taken;
        if (first!.bytes === 0) {
          pieces.shift();
        }
      }
      leastMs = Math.min(leastMs, tookMs);
      const room = Math.max(-1, (targetMs - (tookMs - leastMs)) / targetMs);
      window = Math.min(Math.max(window + room * received, greatestBulkInFlight), greatestBytes);
    },
  };
}
