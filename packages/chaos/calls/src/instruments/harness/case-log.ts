import type { Json } from '@qflow/checkers';
import { type CaseRun, caseEvents, type LeftOut, serversOf } from '@qflow/core';
import { firstNodeOf } from '../settings.ts';

export const NO_TIME = 'the time was over';

/** Writes the events of one experiment into its history, and knows how much of its time is left. */
export class CaseLog {
  readonly #run: CaseRun;
  readonly #beganNs: number;
  readonly #told = new Set<string>();

  constructor(run: CaseRun) {
    this.#run = run;
    this.#beganNs = run.cluster.clock.nowNs();
  }

  /** The share of the time for its cases that is over. 0 without a limit, and for a case that was asked for by name. */
  get spentShare(): number {
    const { withinMs, selection, cluster } = this.#run;
    if (withinMs === undefined || typeof selection === 'object') return 0;
    return (cluster.clock.nowNs() - this.#beganNs) / 1e6 / Math.max(1, withinMs);
  }

  record(event: string, value: object): void {
    const { history, cluster } = this.#run;
    const { name: node } = serversOf(cluster)[0] ?? firstNodeOf(cluster);
    history.nodeEvent({ node, event, value: value as Json, honest: true, time: cluster.clock.nowNs() });
  }

  leaveOut(what: string, why: string, more?: Omit<LeftOut, 'what' | 'why'>): void {
    if (!this.#told.has(what)) this.record(caseEvents.leftOut, { what, why, ...more });
    this.#told.add(what);
  }

  /** The planned cases keep half of the time. A later part is listed, and no earlier finding then counts as fixed. */
  hasTimeToPlan(what: string): boolean {
    if (this.spentShare <= 1 / 2) return true;
    this.leaveOut(what, NO_TIME);
    this.record(caseEvents.partial, { what });
    return false;
  }
}
