import type { Outcome, PlannedOperation } from '@qflow/core';
import type { Flow, Operation, Result } from '@qflow/engine';
import type { Program } from '@qflow/plugin';
import { operationOf } from './operations.ts';
import type { Ask } from './transactions.ts';
import type { Wire } from './wire.ts';

/** Carries out `launch` of the workload of programs. It is answered with the name of the execution, or with `{refused}` or `{granted}`. */
export async function launch(
  { key = '', value }: PlannedOperation,
  ask: Ask,
  wire: Pick<Wire, 'nowMs'>,
  withinMs: number,
): Promise<Outcome> {
  const { definition, input, awaits, isContested = false } = value as Program;
  const untilMs = wire.nowMs() + withinMs;
  const next = (operation: Operation): Promise<Outcome> =>
    ask(operation, Math.max(1, untilMs - wire.nowMs()), (result, node) => ({
      type: 'ok',
      value: answerOf(result),
      node,
    }));
  const isDone = (outcome: Outcome): boolean => outcome.type === 'ok' && typeof outcome.value === 'string';

  const create = operationOf({ f: 'create', key, value: definition }) as Of<'create-flow'>;
  const start = operationOf({ f: 'start', key, value: input }) as Of<'start-flow'>;
  const created = await next(create);
  if (!isDone(created)) return created;
  if (isContested) {
    const forbidden = Object.entries(forbiddenOf(create.flow, start));
    const outcomes = await Promise.all([
      ...forbidden.map(([, operation]) => next(operation)),
      next(rivalOf(create.flow, { version: 'later' })),
    ]);
    const granted = forbidden.find((_, place) => isDone(outcomes[place]!));
    if (granted !== undefined) return { ...created, type: 'ok', value: { granted: granted[0] } };
  }
  const started = await next(isContested ? { ...start, version: create.flow.version } : start);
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

type Of<Kind> = Extract<Operation, { readonly kind: Kind }>;

/** Another flow under the same name. It ends at once, and leaves no mark. */
function rivalOf({ id, version, owner }: Flow, other: Partial<Pick<Flow, 'version' | 'owner'>>): Operation {
  const steps = [
    {
      id: 'nothing',
      type: 'condition',
      condition: { compare: { path: 'input', is: 'equal', value: null } },
      onSuccess: 'end',
      onFailure: 'end',
    },
  ];
  return operationOf({ f: 'create', key: id, value: { id, version, owner, ...other, steps } });
}

const forbiddenOf = (flow: Flow, start: Of<'start-flow'>): Readonly<Record<string, Operation>> => ({
  'the same version again': rivalOf(flow, {}),
  'a version of another owner': rivalOf(flow, { version: 'taken', owner: 'stranger' }),
  'a start of a version that nobody made': { ...start, version: 'none' },
});

const answerOf = (result: Result) =>
  result.kind === 'refused'
    ? { refused: result.reason }
    : result.kind === 'execution-started'
      ? result.execution
      : result.kind;
