/**
 * Turns the plain lists of a system into the deliveries of the workload `broadcast`, which have a place and a vector clock.
 *
 * Each client counts as a publisher. Client c1 has published two events, and has read the fifth event of c2. Its next event then has the
 * clock { c1: 3, c2: 5 }: the causes that were observed, whatever the system knows of them.
 *
 * A node may forget events, in a restart or by age. So its log here is the order in which its lists have first shown them.
 */
import type { Json } from '@qflow/checkers';
import type { Delivered } from './operations.ts';

type Clock = Readonly<Record<string, number>>;
type Event = Exclude<Delivered, string>;

interface Origin {
  readonly sender: string;
  readonly clock: Clock;
}

interface NodeLog {
  readonly events: Event[];
  /** How often each message stands in `events`. */
  readonly counts: Map<string, number>;
}

/** One client, which stays with one node. */
export interface Subscriber {
  /** @param send carries the publish out */
  publish(message: string, send: () => Promise<unknown>): Promise<void>;
  /** Takes in a list of the node, and returns the deliveries that are new to this client. */
  read(listed: readonly Event[]): Json;
}

/** Shared by the clients of one cluster. */
export class Deliveries {
  readonly #origins = new Map<string, Origin>();
  readonly #logs = new Map<number, NodeLog>();
  #senders = 0;

  /** @param keepsRepeats an event that stands twice in one list counts as delivered twice */
  subscriberAt(node: number, keepsRepeats: boolean): Subscriber {
    const log = this.#logs.get(node) ?? { events: [], counts: new Map() };
    this.#logs.set(node, log);
    const seen: Record<string, number> = {};
    let sender: string | undefined;
    let cursor = 0;

    return {
      publish: async (message, send) => {
        const own = sender ?? `c${++this.#senders}`;
        const count = (seen[own] ?? 0) + 1;
        this.#origins.set(message, { sender: own, clock: { ...seen, [own]: count } });
        // A publish that fails would leave a gap in the count, so the client goes on under a new name.
        sender = undefined;
        await send();
        sender = own;
        seen[own] = count;
      },

      read: (listed) => {
        extend(log, listed, keepsRepeats);
        const from = cursor;
        cursor = log.events.length;
        return log.events.slice(from).map(({ message: id, clock: stamp }, offset) => {
          const { sender: by, clock } = this.#origins.get(id) ?? { sender: id, clock: { [id]: 1 } };
          seen[by] = Math.max(seen[by] ?? 0, clock[by]!);
          return { place: from + offset + 1, id, sender: by, clock, ...(stamp !== undefined && { stamp }) };
        });
      },
    };
  }
}

function extend({ events, counts }: NodeLog, listed: readonly Event[], keepsRepeats: boolean): void {
  const inList = new Map<string, number>();
  for (const event of listed) {
    const count = keepsRepeats ? (inList.get(event.message) ?? 0) + 1 : 1;
    inList.set(event.message, count);
    if (count <= (counts.get(event.message) ?? 0)) continue;
    counts.set(event.message, count);
    events.push(event);
  }
}
