import type { Digest, Json } from '@qflow/ports';
import type { Cursor, Execution, LogLine } from './execution.ts';
import { isOver } from './execution.ts';
import type { CodeStep, EventTriggerStep, Flow, Step } from './flow.ts';
import type { StepResult } from './step-result.ts';
import { Walk, withLine } from './walk.ts';

/** An execution at its beginning: no step of code has run. */
export function begin(
  flow: Flow,
  from: {
    readonly id: string;
    readonly definition: Digest;
    readonly input: Json;
    readonly startedAtMs: number;
  },
): Execution {
  const walk = new Walk(flow, {
    ...from,
    flow: flow.id,
    version: flow.version,
    status: 'running',
    leg: 0,
    stepsTaken: 0,
    cursors: [],
    nextCursor: 0,
    outputs: [],
    output: null,
    failure: null,
    log: [],
    linesDropped: 0,
  });
  walk.start();
  return walk.execution;
}

/** A step of code with the cursor that stands at it. */
export interface ReadyStep {
  readonly cursor: Cursor;
  readonly step: CodeStep;
}

/** The steps that may run now, side by side, in the order of their cursors. Those that wait out a backoff are not among them. */
export const readySteps = (flow: Flow, execution: Execution): readonly ReadyStep[] =>
  codeSteps(flow, execution, 'ready');

/** The steps that have failed and wait to be tried again. */
export const retryingSteps = (flow: Flow, execution: Execution): readonly ReadyStep[] =>
  codeSteps(flow, execution, 'retrying');

/** The steps that wait for an event. */
export const waitingSteps = (
  flow: Flow,
  execution: Execution,
): readonly { readonly cursor: Cursor; readonly step: EventTriggerStep }[] =>
  cursorsIn(execution, 'waiting').flatMap((cursor) => {
    const step = stepOf(flow, cursor.step);
    return step?.type === 'event-trigger' ? [{ cursor, step }] : [];
  });

/** Whether a result is one of a step that this execution has come to. */
export function fits(
  flow: Flow,
  execution: Execution,
  { cursor: id, step: name, attempt, outcome }: StepResult,
): boolean {
  const cursor = execution.cursors.find((one) => one.id === id);
  if (cursor === undefined || execution.status !== 'running' || cursor.step !== name || cursor.attempt !== attempt) {
    return false;
  }
  const isCode = cursor.state === 'ready' || cursor.state === 'retrying';
  return stepOf(flow, name) !== undefined && (isCode || (cursor.state === 'waiting' && outcome.kind === 'gave-up'));
}

/**
 * The execution after one result: on to the next steps, through every condition and branching on the way, or to another
 * attempt. A function of its arguments alone, used by the ledger and by the executors that run ahead of it.
 * @throws RangeError for a result that does not fit
 */
export function advance(flow: Flow, execution: Execution, result: StepResult): Execution {
  if (!fits(flow, execution, result)) {
    throw new RangeError(`A result of "${result.step}" does not fit where execution ${execution.id} stands.`);
  }
  const walk = new Walk(flow, execution);
  walk.take(result);
  return walk.execution;
}

/** Gives an event to the step that has waited longest for it. Null when none does. */
export function deliver(flow: Flow, execution: Execution, event: string, payload: Json): Execution | null {
  const waiting = execution.status === 'running' ? waitingSteps(flow, execution) : [];
  const found = waiting.find(({ step }) => step.event === event);
  if (found === undefined) {
    return null;
  }
  const walk = new Walk(flow, execution);
  walk.receive(found.cursor, payload);
  return walk.execution;
}

/** Null when the execution is not in a state for it. */
export function control(execution: Execution, action: 'pause' | 'resume' | 'abort'): Execution | null {
  const from = {
    pause: execution.status === 'running',
    resume: execution.status === 'paused',
    abort: !isOver(execution),
  };
  if (!from[action]) {
    return null;
  }
  const status = { pause: 'paused', resume: 'running', abort: 'aborted' } as const;
  const said = { pause: 'paused', resume: 'resumed', abort: 'aborted' } as const;
  const cursors = action === 'abort' ? [] : execution.cursors;
  const line: LogLine = { leg: execution.leg, step: '', attempt: 0, event: said[action], detail: '' };
  return { ...withLine(execution, line), status: status[action], cursors };
}

/** What a step sees as `input`. */
export const stepInput = ({ input, outputs, failure }: Execution, attempt: number): Json => ({
  input,
  outputs: Object.fromEntries(outputs.map(({ step, output }) => [step, output])),
  failure,
  attempt,
});

/** The events that a flow may ever wait for. */
export const eventsOf = (flow: Flow): ReadonlySet<string> =>
  new Set(flow.steps.flatMap((step) => (step.type === 'event-trigger' ? [step.event] : [])));

const stepOf = (flow: Flow, id: string): Step | undefined => flow.steps.find((step) => step.id === id);

const cursorsIn = ({ status, cursors }: Execution, state: Cursor['state']): readonly Cursor[] =>
  status === 'running' ? cursors.filter((cursor) => cursor.state === state) : [];

const codeSteps = (flow: Flow, execution: Execution, state: Cursor['state']): readonly ReadyStep[] =>
  cursorsIn(execution, state).flatMap((cursor) => {
    const step = stepOf(flow, cursor.step);
    return step?.type === 'task' || step?.type === 'module-call' ? [{ cursor, step }] : [];
  });
