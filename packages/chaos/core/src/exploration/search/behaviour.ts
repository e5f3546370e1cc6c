import type { HistoryEvent } from '@qflow/checkers';
import { momentOf } from './moment.ts';

/** How much happened in a run. */
export interface Tally {
  /** Of its history: what it cost. */
  readonly events: number;
  /** How often nodes came to each moment. */
  readonly moments: Readonly<Record<string, number>>;
}

/** The framework writes these, whatever a node does. */
const watchers: ReadonlySet<string> = new Set([
  'links',
  'resources',
  'traffic',
  'copies',
  'besieged',
  'calendar-jumped',
]);

/**
 * What a run came through, told coarsely enough that two runs can be alike: which event followed which on a node, and roughly
 * how often each came. Needs no knowledge of the system, only that its nodes report events.
 */
export class Behaviour {
  /** The last event of each node. */
  readonly #last = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  readonly #orders = new Set<string>();
  #events = 0;

  /** Takes an event of the history. */
  note(happened: HistoryEvent): void {
    this.#events += 1;
    if (happened.type !== 'event' || watchers.has(happened.event)) return;
    const { node } = happened;
    const event = momentOf(happened);
    const before = this.#last.get(node) ?? '';
    if (before !== event) this.#orders.add(`${before}>${event}`);
    this.#last.set(node, event);
    this.#counts.set(event, (this.#counts.get(event) ?? 0) + 1);
  }

  tally(): Tally {
    return { events: this.#events, moments: Object.fromEntries(this.#counts) };
  }

  /** Counts that differ by less than half are alike. */
  features(): readonly string[] {
    return [...this.#orders, ...[...this.#counts].map(([event, count]) => `${event}*${Math.floor(Math.log2(count))}`)];
  }
}
