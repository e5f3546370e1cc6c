import type { Json } from '@qflow/checkers';
import { type CaseRun, caseEvents, type LeftOut, serversOf } from '@qflow/core';
import { firstNodeOf } from '../settings.ts';

export const NO_TIME = 'the time was over';

/** The entries whose cases a log is about. */
interface Scope {
  readonly entries: string[];
  onMiss(what: string): void;
}

/** Writes the events of one experiment into its history, and knows how much of its time is left. */
export class CaseLog {
  readonly #run: CaseRun;
  readonly #beganNs: number;
  readonly #told: Set<string>;
  readonly #scope: Scope | undefined;

  constructor(run: CaseRun, whole?: CaseLog, scope?: Scope) {
    this.#run = run;
    this.#beganNs = whole ? whole.#beganNs : run.cluster.clock.nowNs();
    this.#told = whole ? whole.#told : new Set();
    this.#scope = scope;
  }

  /** The same log, in which each missed case counts against these entries. */
  about(scope: Scope): CaseLog {
    return new CaseLog(this.#run, this, scope);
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

  /** Lists a part that no verdict needs: a case that does not apply, one that others stand for, or data that is not compared. */
  leaveOut(what: string, why: string, more?: Pick<LeftOut, 'kind' | 'lacks'>): void {
    this.#list({ what, why, ...more });
  }

  /** Lists cases that the trace of an entry calls for, and that do not run. That entry is then only partial. */
  miss(what: string, why: string): void {
    this.#list({ what, why, ...(this.#scope && { entries: this.#scope.entries }) });
    this.#scope?.onMiss(what);
  }

  #list(part: LeftOut): void {
    const key = JSON.stringify([part.what, part.entries]);
    if (!this.#told.has(key)) this.record(caseEvents.leftOut, part);
    this.#told.add(key);
  }

  /** The planned cases keep half of the time. A later part is listed, and no earlier finding then counts as fixed. */
  hasTimeToPlan(what: string): boolean {
    if (this.spentShare <= 1 / 2) return true;
    this.miss(what, NO_TIME);
    this.record(caseEvents.partial, { what });
    return false;
  }
}
