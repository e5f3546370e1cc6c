import type { Outcome, PlannedOperation } from '@qflow/core';
import { executionIdPattern, type Operation, type Result } from '@qflow/engine';
import { executionControls } from '@qflow/plugin';

/** The executions that the clients of one cluster have started, by the marks that they gave them. */
export type StartedExecutions = Map<string, string>;

export const isAboutExecution = ({ f }: PlannedOperation): boolean =>
  (executionControls as readonly string[]).includes(f);

/** What is asked of an execution, by its mark or its name, as the ledger has it; null where nobody has heard that it began. */
export function executionOperationOf({ f, key = '' }: PlannedOperation, started: StartedExecutions): Operation | null {
  const execution = started.get(key) ?? (executionIdPattern.test(key) ? key : undefined);
  if (execution === undefined) return null;
  return f === 'inspect'
    ? { kind: 'read-execution', execution }
    : { kind: 'control-execution', execution, control: f as 'pause' | 'resume' | 'abort' };
}

/** A refusal is an answer too: it tells that the execution is in no state for that. */
export const executionOutcomeOf = (result: Result, node: string): Outcome =>
  result.kind === 'execution' || result.kind === 'refused'
    ? { type: 'ok', value: result.kind === 'execution' ? result.status : 'refused', node }
    : { type: 'fail', error: result.kind, node };

/** Remembers what an execution is called that a client has started. */
export function noteStart({ f, value }: PlannedOperation, outcome: Outcome, started: StartedExecutions): void {
  const { mark } = (value ?? {}) as { readonly mark?: unknown };
  if (f === 'start' && outcome.type === 'ok' && typeof mark === 'string') started.set(mark, String(outcome.value));
}
