import type { AttestableOutcome, StepOrder, StepRun, Unfinished } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { unlessMalformed } from '../codec/malformed.ts';
import type { FlowRules } from '../rules.ts';
import type { Execution } from './execution.ts';
import type { CodeStep, Flow } from './flow.ts';
import { executionBounds, greatestResources, legBounds } from './flow-bounds.ts';
import { advance, fits, type ReadyStep, readySteps, stepInput } from './interpreter.ts';
import { moduleBytes } from './module-bytes.ts';
import { readEffects } from './read-effects.ts';
import type { StepOutcome, StepResult } from './step-result.ts';
import { stepResultCodec } from './step-result-codec.ts';
import { hasRoomFor } from './walk.ts';

/** How a run ahead ended. */
export type LegEnd =
  | { readonly kind: 'results'; readonly results: readonly StepResult[] }
  /** Its first step could not be finished here. */
  | { readonly kind: 'gave-up'; readonly results: readonly [StepResult]; readonly why: string }
  /** Nothing was started: the machine has too much to do. */
  | { readonly kind: 'busy' };

export interface LegOrder {
  readonly cursor: number;
  readonly step: string;
  readonly attempt: number;
  readonly order: StepOrder;
}

interface Place extends ReadyStep {
  outcome: AttestableOutcome | Unfinished | null;
}

/**
 * One executor's way ahead of the ledger: rounds of steps that may run side by side, until something has to wait for the
 * ledger, a budget is used up, or a step cannot be finished here. All but the last is alike at every executor; who has
 * to stop early has a shorter list with the same beginning.
 */
export class LegRun {
  readonly #flow: Flow;
  readonly #rules: Pick<FlowRules, 'limitsRunningSteps'>;
  #execution: Execution;
  #round: readonly Place[];
  readonly #results: StepResult[] = [];
  #bytes = 0;
  #fuel = 0;

  constructor(
    flow: Flow,
    execution: Execution,
    first: readonly ReadyStep[],
    rules: Pick<FlowRules, 'limitsRunningSteps'>,
  ) {
    this.#flow = flow;
    this.#rules = rules;
    this.#execution = execution;
    this.#round = placesOf(first);
  }

  /** What the present round wants run. */
  orders(): readonly LegOrder[] {
    return this.#round.map(({ cursor, step }) => ({
      cursor: cursor.id,
      step: step.id,
      attempt: cursor.attempt,
      order: orderOf(this.#flow, this.#execution, step, cursor.attempt, this.#rules),
    }));
  }

  /** What runs at this cursor now. */
  at(cursor: number): { readonly step: string; readonly attempt: number } | null {
    const place = this.#round.find((one) => one.cursor.id === cursor);
    return place === undefined ? null : { step: place.step.id, attempt: place.cursor.attempt };
  }

  /** Null while the round waits for more; then its next orders, or how it all ended. */
  take(cursor: number, outcome: AttestableOutcome | Unfinished): readonly LegOrder[] | LegEnd | null {
    const place = this.#round.find((one) => one.cursor.id === cursor && one.outcome === null);
    if (place === undefined) {
      return null;
    }
    place.outcome = outcome;
    return this.#round.every((one) => one.outcome !== null) ? this.#closeRound() : null;
  }

  #closeRound(): readonly LegOrder[] | LegEnd {
    for (const { cursor, step, outcome } of this.#round) {
      const attempt = { cursor: cursor.id, step: step.id, attempt: cursor.attempt };
      // Cancelled by another branch of the same round: it never happened.
      if (outcome === null || !fits(this.#flow, this.#execution, { outcome: { kind: 'gave-up' }, ...attempt })) {
        continue;
      }
      if (!isAttestable(outcome)) {
        return this.#stopAt(attempt, outcome);
      }
      const result: StepResult = { outcome: settled(this.#execution, step, outcome), ...attempt };
      const { length } = encode(stepResultCodec, result);
      if (this.#results.length > 0 && this.#bytes + length > legBounds.resultBytes) {
        return { kind: 'results', results: this.#results };
      }
      this.#bytes += length;
      this.#fuel += outcome.used.fuel;
      this.#results.push(result);
      this.#execution = advance(this.#flow, this.#execution, result);
    }
    const next = readySteps(this.#flow, this.#execution);
    const isSpent = this.#results.length + next.length > legBounds.steps || this.#fuel > legBounds.fuel;
    if (next.length === 0 || isSpent) {
      return { kind: 'results', results: this.#results };
    }
    this.#round = placesOf(next);
    return this.orders();
  }

  #stopAt(attempt: Omit<StepResult, 'outcome'>, outcome: Unfinished): LegEnd {
    if (this.#results.length > 0) {
      return { kind: 'results', results: this.#results };
    }
    return outcome.outcome === 'busy'
      ? { kind: 'busy' }
      : { kind: 'gave-up', results: [{ ...attempt, outcome: { kind: 'gave-up' } }], why: outcome.message };
  }
}

const placesOf = (steps: readonly ReadyStep[]): readonly Place[] => steps.map((ready) => ({ outcome: null, ...ready }));

const isAttestable = (outcome: AttestableOutcome | Unfinished): outcome is AttestableOutcome =>
  outcome.outcome === 'completed' || outcome.outcome === 'limit' || outcome.outcome === 'error';

function orderOf(
  flow: Flow,
  execution: Execution,
  step: CodeStep,
  attempt: number,
  { limitsRunningSteps }: Pick<FlowRules, 'limitsRunningSteps'>,
): StepOrder {
  const run: StepRun = {
    code:
      step.type === 'task'
        ? { kind: 'javascript', source: step.source }
        : // Nothing that a definition holds may end a node: what is no module fails as a step.
          { kind: 'wasm', module: moduleBytes(step.module) ?? new Uint8Array() },
    input: stepInput(execution, attempt),
    execution: execution.id,
    // The seed of its chance: another for each visit and each attempt.
    step: `${step.id}/${execution.stepsTaken}/${attempt}`,
    calendarMs: execution.startedAtMs,
    limits: limitsRunningSteps ? step.resourceLimits : greatestResources,
  };
  // The pool ends a step for sure at twice its deadline.
  return { run, owner: flow.owner, deadlineMs: Math.ceil(step.timeout / 2) };
}

/** What every executor makes of an outcome. */
function settled(execution: Execution, step: CodeStep, outcome: AttestableOutcome): StepOutcome {
  switch (outcome.outcome) {
    case 'limit':
      return { kind: 'failed', reason: outcome.which };
    case 'error':
      return { kind: 'failed', reason: 'error' };
    case 'completed': {
      const effects = readEffects(outcome.effects);
      if (effects === null) {
        return { kind: 'failed', reason: 'effects' };
      }
      const result: StepOutcome = { kind: 'completed', output: outcome.output, effects };
      return hasRoomFor(execution, step.id, outcome.output) && isSmall(step, result)
        ? result
        : { kind: 'failed', reason: 'output' };
    }
  }
}

/** Numbers take more bytes here than in the text of which the sandbox bounds the length. */
function isSmall(step: CodeStep, outcome: StepOutcome): boolean {
  const bytes = unlessMalformed(() => encode(stepResultCodec, { cursor: 0, step: step.id, attempt: 1, outcome }));
  return bytes !== null && bytes.length <= executionBounds.resultBytes;
}
