import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';

export interface QueuesBoundedOptions {
  /** What may wait for one peer, of one class of traffic. */
  readonly withinBytes: number;
}

/**
 * Reads node events `queue-depth` with `{peer, traffic, bytes}`, by which honest nodes tell that a queue is twice as
 * long as ever before.
 */
export function queuesBounded({ withinBytes }: QueuesBoundedOptions): Checker {
  return {
    name: 'queues-bounded',
    meaning: 'What a node has to send never waits in a queue longer than the bound.',
    category: 'performance',
    isFinalOnceFailed: true,
    sizing: true,
    reads: ['queue-depth'],

    check({ events }) {
      const greatest = new Map<string, { readonly bytes: number; readonly told: NodeEvent }>();
      for (const event of events.filter(isNodeEvent)) {
        const depth = event.honest && event.event === 'queue-depth' ? depthOf(event) : null;
        if (depth === null) continue;
        const { traffic, bytes } = depth;
        if (bytes > withinBytes) {
          return fail(`${bytes} bytes of ${traffic} waited at ${event.node} for one peer, and ${withinBytes} may`, [
            { ...event },
          ]);
        }
        if (bytes > (greatest.get(traffic)?.bytes ?? 0)) greatest.set(traffic, { bytes, told: event });
      }
      if (greatest.size === 0) return inconclusive('no node said that anything had to wait');
      return pass([...greatest].map(([traffic, { bytes }]): Evidence => ({ traffic, greatestBytes: bytes })));
    },
  };
}

function depthOf({ value }: NodeEvent): { readonly traffic: string; readonly bytes: number } | null {
  const { traffic, bytes } = (value ?? {}) as { readonly traffic?: unknown; readonly bytes?: unknown };
  return typeof traffic === 'string' && typeof bytes === 'number' ? { traffic, bytes } : null;
}
