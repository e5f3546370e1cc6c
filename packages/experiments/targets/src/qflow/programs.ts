import type { Outcome, PlannedOperation, Program } from '@qflow/chaos-core';
import type { Operation, Result } from '@qflow/engine';
import { operationOf } from './operations.ts';
import type { Ask } from './transactions.ts';
import type { Wire } from './wire.ts';

/** Carries out `launch` of the workload of programs. It is answered with the name of the execution, or with `{refused}`. */
export async function launch(
  { key = '', value }: PlannedOperation,
  ask: Ask,
  wire: Pick<Wire, 'nowMs'>,
  withinMs: number,
): Promise<Outcome> {
  const { definition, input, awaits } = value as Program;
  const untilMs = wire.nowMs() + withinMs;
  const next = (operation: Operation): Promise<Outcome> =>
    ask(operation, Math.max(1, untilMs - wire.nowMs()), (result, node) => ({
      type: 'ok',
      value: answerOf(result),
      node,
    }));
  const isDone = (outcome: Outcome): boolean => outcome.type === 'ok' && typeof outcome.value === 'string';

  const created = await next(operationOf({ f: 'create', key, value: definition }));
  if (!isDone(created)) return created;
  const started = await next(operationOf({ f: 'start', key, value: input }));
  if (started.type !== 'ok' || !isDone(started) || awaits === null) return started;

  const execution = String(started.value);
  const tell = operationOf({ f: 'signal', key: awaits.event, value: null });
  const control = (control: 'pause' | 'resume'): Operation => ({ kind: 'control-execution', execution, control });
  for (const operation of awaits.isPaused ? [control('pause'), tell, control('resume')] : [tell]) {
    const outcome = await next(operation);
    // It has begun, whatever became of the rest.
    if (!isDone(outcome)) return outcome.type === 'fail' ? { ...outcome, type: 'info' } : outcome;
  }
  return started;
}

const answerOf = (result: Result) =>
  result.kind === 'refused'
    ? { refused: result.reason }
    : result.kind === 'execution-started'
      ? result.execution
      : result.kind;
