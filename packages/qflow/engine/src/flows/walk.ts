import type { Json } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { unlessMalformed } from '../codec/malformed.ts';
import { type Effort, holds, sizeOf } from './condition.ts';
import { type Cursor, type Execution, isOver, type LogLine, type StepOutput } from './execution.ts';
import { stepOutputCodec } from './execution-codec.ts';
import { end, type Flow, failure, type Step } from './flow.ts';
import { executionBounds } from './flow-bounds.ts';
import type { StepResult } from './step-result.ts';

/** Leads an execution on, one result at a time. Works on a value of its own: the execution that it was given stays. */
export class Walk {
  execution: Execution;
  readonly #flow: Flow;
  readonly #effort: Effort = { left: executionBounds.effort };
  /** What outputs take: a loop weighs the same ones again and again. */
  readonly #weights: Weights = new Map();

  constructor(flow: Flow, execution: Execution) {
    this.#flow = flow;
    this.execution = execution;
  }

  start(): void {
    this.#say('', 0, 'started', '');
    const cursor = this.#addCursor(null, '');
    this.#go(cursor, this.#flow.steps[0]?.id ?? end);
  }

  take({ cursor: id, step: name, attempt, outcome }: StepResult): void {
    const cursor = this.#cursor(id);
    const step = this.#step(name);
    if (outcome.kind === 'completed') {
      this.#succeed(cursor, step, attempt, outcome.output, 'completed');
    } else {
      this.#failOrRetry(cursor, step, attempt, outcome.kind === 'gave-up' ? 'timeout' : outcome.reason);
    }
  }

  receive(cursor: Cursor, payload: Json): void {
    this.#succeed(cursor, this.#step(cursor.step), cursor.attempt, payload, 'received');
  }

  #succeed(cursor: Cursor, step: Step, attempt: number, output: Json, event: string): void {
    if (!this.#record(cursor, step.id, output)) {
      this.#failOrRetry(cursor, step, attempt, 'output');
      return;
    }
    this.#say(step.id, attempt, event, '');
    this.#go(cursor.id, step.onSuccess);
  }

  #failOrRetry(cursor: Cursor, step: Step, attempt: number, reason: string): void {
    const isCode = step.type === 'task' || step.type === 'module-call';
    if (isCode && attempt < step.retryPolicy.maxAttempts) {
      this.#say(step.id, attempt, 'retrying', reason);
      this.#change(cursor.id, { attempt: attempt + 1, state: 'retrying' });
    } else {
      this.#fail(cursor.id, step, attempt, reason);
    }
  }

  #fail(cursor: number, step: Step, attempt: number, reason: string): void {
    this.#say(step.id, attempt, 'failed', reason);
    this.execution = { ...this.execution, failure: { step: step.id, reason } };
    this.#go(cursor, step.onFailure);
  }

  /** Moves a cursor to a step, and on through what needs no executor. */
  #go(id: number, target: string): void {
    if (target === end) {
      this.#endBranch(id);
      return;
    }
    if (target === failure) {
      this.#failBranch(id);
      return;
    }
    const step = this.#step(target);
    if (this.execution.stepsTaken >= this.#flow.greatestSteps) {
      this.#overrun(step.id, 'too many steps');
      return;
    }
    this.execution = { ...this.execution, stepsTaken: this.execution.stepsTaken + 1 };
    switch (step.type) {
      case 'task':
      case 'module-call':
        this.#change(id, { step: step.id, attempt: 1, state: 'ready' });
        break;
      case 'event-trigger':
        this.#change(id, { step: step.id, attempt: 1, state: 'waiting' });
        break;
      case 'condition':
        this.#decide(id, step);
        break;
      case 'parallel':
        this.#branch(id, step);
        break;
    }
  }

  #decide(id: number, step: Extract<Step, { type: 'condition' }>): void {
    const { input, outputs, failure: failed } = this.execution;
    const scope = { input, failure: failed, outputs: Object.fromEntries(outputs.map((one) => [one.step, one.output])) };
    const isTrue = holds(step.condition, scope, this.#effort);
    if (this.#effort.left < 0) {
      this.#overrun(step.id, 'too much to compare');
      return;
    }
    if (!this.#record(this.#cursor(id), step.id, isTrue)) {
      this.#overrun(step.id, 'too much output');
      return;
    }
    this.#say(step.id, 1, 'decided', String(isTrue));
    this.#go(id, isTrue ? step.onSuccess : step.onFailure);
  }

  #branch(id: number, step: Extract<Step, { type: 'parallel' }>): void {
    if (this.execution.cursors.length + step.branches.length > executionBounds.cursors) {
      this.#overrun(step.id, 'too many branches at once');
      return;
    }
    this.#change(id, { step: step.id, attempt: 1, state: 'joining', joined: [] });
    const children = step.branches.map((branch) => [this.#addCursor(id, branch), branch] as const);
    for (const [child, branch] of children) {
      // One that came before may have ended the whole.
      if (this.execution.cursors.some((cursor) => cursor.id === child)) {
        this.#go(child, branch);
      }
    }
  }

  #endBranch(id: number): void {
    const { parent, branch, last } = this.#cursor(id);
    if (parent === null) {
      this.#end('completed', this.#outputOf(last));
      return;
    }
    this.#remove(id);
    const joining = this.#cursor(parent);
    const joined = [...joining.joined, { branch, last }];
    this.#change(parent, { joined });
    if (!this.execution.cursors.some((cursor) => cursor.parent === parent)) {
      this.#join(parent, joined);
    }
  }

  #join(id: number, joined: Cursor['joined']): void {
    const cursor = this.#cursor(id);
    const step = this.#step(cursor.step);
    // Steps see the order of fields: it has to be the one in which a node reads them back that was away.
    const inOrder = [...joined].sort((one, other) => (one.branch < other.branch ? -1 : 1));
    const output = Object.fromEntries(inOrder.map(({ branch, last }) => [branch, this.#outputOf(last)]));
    this.#change(id, { joined: [] });
    this.#effort.left -= sizeOf(output);
    if (this.#effort.left < 0) {
      this.#overrun(step.id, 'too much to join');
    } else if (this.#record(cursor, step.id, output)) {
      this.#say(step.id, 1, 'joined', '');
      this.#go(id, step.onSuccess);
    } else {
      this.#fail(id, step, 1, 'output');
    }
  }

  #failBranch(id: number): void {
    const { parent } = this.#cursor(id);
    if (parent === null) {
      this.#end('failed', null);
      return;
    }
    // The other branches have no one left to join.
    for (let below = this.#below(parent); below !== undefined; below = this.#below(parent)) {
      this.#remove(below);
    }
    this.#change(parent, { joined: [] });
    this.#fail(parent, this.#step(this.#cursor(parent).step), 1, 'branch');
  }

  /** One of the cursors in the branches of this one, the innermost first. */
  #below(id: number): number | undefined {
    const child = this.execution.cursors.find(({ parent }) => parent === id);
    return child === undefined ? undefined : (this.#below(child.id) ?? child.id);
  }

  #overrun(step: string, reason: string): void {
    this.#say(step, 1, 'failed', reason);
    this.execution = { ...this.execution, failure: { step, reason } };
    this.#end('failed', null);
  }

  #end(status: 'completed' | 'failed', output: Json): void {
    if (!isOver(this.execution)) {
      this.execution = { ...this.execution, status, output, cursors: [] };
      this.#say('', 0, status, '');
    }
  }

  /** False when this output, or all of them together, would take more than there is room for. */
  #record(cursor: Cursor, step: string, output: Json): boolean {
    if (!hasRoomFor(this.execution, step, output, this.#weights)) {
      return false;
    }
    this.execution = { ...this.execution, outputs: withOutput(this.execution, step, output) };
    this.#change(cursor.id, { last: step });
    return true;
  }

  #outputOf(step: string): Json {
    return this.execution.outputs.find((one) => one.step === step)?.output ?? null;
  }

  #addCursor(parent: number | null, branch: string): number {
    const id = this.execution.nextCursor;
    // At a step of its own at once: nobody sees it before.
    const cursor: Cursor = { id, step: branch, attempt: 1, state: 'ready', parent, branch, last: '', joined: [] };
    this.execution = { ...this.execution, nextCursor: id + 1, cursors: [...this.execution.cursors, cursor] };
    return id;
  }

  #change(id: number, change: Partial<Cursor>): void {
    const cursors = this.execution.cursors.map((cursor) => (cursor.id === id ? { ...cursor, ...change } : cursor));
    this.execution = { ...this.execution, cursors };
  }

  #remove(id: number): void {
    this.execution = { ...this.execution, cursors: this.execution.cursors.filter((cursor) => cursor.id !== id) };
  }

  #cursor(id: number): Cursor {
    const found = this.execution.cursors.find((cursor) => cursor.id === id);
    if (found === undefined) {
      throw new RangeError(`Execution ${this.execution.id} has no cursor ${id}.`);
    }
    return found;
  }

  #step(id: string): Step {
    const found = this.#flow.steps.find((step) => step.id === id);
    if (found === undefined) {
      throw new RangeError(`Flow ${this.#flow.id} has no step "${id}".`);
    }
    return found;
  }

  #say(step: string, attempt: number, event: string, detail: string): void {
    this.execution = withLine(this.execution, { leg: this.execution.leg, step, attempt, event, detail });
  }
}

/** The log is bounded: the oldest lines go. */
export function withLine(execution: Execution, line: LogLine): Execution {
  const log = [...execution.log, line];
  const dropped = Math.max(0, log.length - executionBounds.logLines);
  return { ...execution, log: log.slice(dropped), linesDropped: execution.linesDropped + dropped };
}

function withOutput({ outputs }: Execution, step: string, output: Json): readonly StepOutput[] {
  const isKnown = outputs.some((one) => one.step === step);
  return isKnown ? outputs.map((one) => (one.step === step ? { step, output } : one)) : [...outputs, { step, output }];
}

/** How many bytes outputs take in a checkpoint. */
type Weights = Map<StepOutput, number>;

/** Whether an execution can hold this output of a step beside those of the others. @param weights known so far */
export function hasRoomFor(execution: Execution, step: string, output: Json, weights: Weights = new Map()): boolean {
  let bytes = 0;
  for (const one of withOutput(execution, step, output)) {
    const weight = weights.get(one) ?? unlessMalformed(() => encode(stepOutputCodec, one).length);
    if (weight === null) {
      return false;
    }
    weights.set(one, weight);
    bytes += weight;
  }
  return bytes <= executionBounds.outputsBytes;
}
