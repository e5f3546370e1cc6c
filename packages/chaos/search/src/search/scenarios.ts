import type { FaultRecord } from '@qflow/core';
import type { Source } from '../loop/loop.ts';
import { writeKnowledge } from './knowledge-file.ts';
import type { SearchPlan } from './plan.ts';
import type { Scenario } from './scenario.ts';
import type { Run, Session } from './session.ts';

/** A kind that was never verified in so many injections does not reach this system, and only costs its timeouts. */
const DROPPED_AFTER = 3;
/** So many runs in a row that end before their faults show that the next would, too. */
export const MOST_FALSE_STARTS = 5;

/** The scenarios of a plan, for as long as the time, the system and the kill switch allow. */
export class Scenarios implements Source<Scenario, Run> {
  /** By kind of fault. */
  readonly injections = new Map<string, { injected: number; verified: number }>();
  /** Of the last run. */
  newSignals = 0;
  readonly #plan: SearchPlan;
  readonly #session: Session;
  readonly #endMs: number;
  #given = 0;
  #falseStarts = 0;

  constructor(plan: SearchPlan, session: Session) {
    this.#plan = plan;
    this.#session = session;
    this.#endMs = performance.now() + (session.request.searchMs ?? Infinity);
    // A place that refuses the file says so before the first run.
    if (plan.corpus !== null) writeKnowledge(plan.corpus, plan.knowledge);
  }

  get isStuck(): boolean {
    return this.#falseStarts >= MOST_FALSE_STARTS;
  }

  async next(): Promise<Scenario | null> {
    const isLate = this.#given > 0 && performance.now() >= this.#endMs;
    if (isLate || this.#given >= this.#plan.mostRuns || this.#session.stopped !== null || this.isStuck) return null;
    const dropped = [...this.injections].flatMap(([kind, { injected, verified }]) =>
      verified === 0 && injected >= DROPPED_AFTER ? kind : [],
    );
    return this.#plan.scenario(this.#given++, dropped);
  }

  learn({ steps }: Scenario, { result, signals }: Run): void {
    const { knowledge, corpus } = this.#plan;
    const { verdict, faults } = result;
    this.#count(faults);
    this.#falseStarts = verdict === 'inconclusive' && faults.length === 0 ? this.#falseStarts + 1 : 0;
    const known = knowledge.signals;
    if (this.#session.request.seeds === null && verdict !== 'aborted') knowledge.learn(steps, result, signals);
    this.newSignals = knowledge.signals - known;
    if (corpus !== null) writeKnowledge(corpus, knowledge);
  }

  #count(faults: readonly FaultRecord[]): void {
    for (const { asked, proof } of faults.filter(({ injectedAtMs }) => injectedAtMs !== null)) {
      const { kind } = (asked as { readonly fault: { readonly kind: string } }).fault;
      const { injected = 0, verified = 0 } = this.injections.get(kind) ?? {};
      this.injections.set(kind, { injected: injected + 1, verified: verified + Number(proof.proved) });
    }
  }
}
