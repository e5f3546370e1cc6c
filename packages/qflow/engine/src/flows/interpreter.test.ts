import type { Json } from '@qflow/ports';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decode, encode } from '../codec/codec.ts';
import type { Execution } from './execution.ts';
import { executionCodec } from './execution-codec.ts';
import type { CodeStep, Flow, Step } from './flow.ts';
import { executionBounds } from './flow-bounds.ts';
import { advance, begin, control, deliver, fits, readySteps, retryingSteps, stepInput } from './interpreter.ts';
import { parseFlow } from './parse-flow.ts';
import type { StepOutcome } from './step-result.ts';

const flowOf = (...steps: readonly string[]): Flow =>
  parseFlow(
    ['id: f', 'version: "1"', 'owner: o', 'greatestSteps: 50', 'steps:', ...steps.map((step) => `  - ${step}`)].join(
      '\n',
    ),
  );

const start = (flow: Flow, input: Json = null): Execution =>
  begin(flow, { id: '0'.repeat(32), definition: new Uint8Array(32), input, startedAtMs: 0 });

const done = (output: Json): StepOutcome => ({ kind: 'completed', output, effects: [] });
const error: StepOutcome = { kind: 'failed', reason: 'error' };

/** Runs whatever is ready until nothing is; `outcomes` says what a visit of a step comes to. */
function runAll(flow: Flow, from: Execution, outcomes: (step: string, attempt: number) => StepOutcome): Execution {
  let execution = from;
  for (;;) {
    const ready = readySteps(flow, execution);
    const [next] = ready.length > 0 ? ready : retryingSteps(flow, execution);
    if (next === undefined) {
      return execution;
    }
    const { id: cursor, step, attempt } = next.cursor;
    execution = advance(flow, execution, { cursor, step, attempt, outcome: outcomes(step, attempt) });
  }
}

describe('the interpreter', () => {
  test('goes from step to step, and shows each the outputs of those before', () => {
    const flow = flowOf('{ id: a, type: task, source: x, onSuccess: b }', '{ id: b, type: task, source: x }');
    const first = start(flow, { amount: 3 });
    const second = advance(flow, first, { cursor: 0, step: 'a', attempt: 1, outcome: done(7) });
    expect(stepInput(second, 1)).toEqual({ input: { amount: 3 }, outputs: { a: 7 }, failure: null, attempt: 1 });
    const third = advance(flow, second, { cursor: 0, step: 'b', attempt: 1, outcome: done('end') });
    expect(third).toMatchObject({ status: 'completed', output: 'end', stepsTaken: 2, cursors: [] });
    expect(first.status).toBe('running');
  });

  test('takes the way of failure once the attempts are used up, and says what failed', () => {
    const flow = flowOf(
      '{ id: a, type: task, source: x, retryPolicy: { maxAttempts: 3 }, onFailure: mend }',
      '{ id: mend, type: task, source: x }',
    );
    const attempts: number[] = [];
    const end = runAll(flow, start(flow), (step, attempt) => {
      attempts.push(attempt);
      return step === 'a' ? error : done('mended');
    });
    expect(attempts).toEqual([1, 2, 3, 1]);
    expect(end).toMatchObject({ status: 'completed', output: 'mended', failure: { step: 'a', reason: 'error' } });
  });

  test('decides by what stands at paths of the input and of outputs', () => {
    const flow = flowOf(
      '{ id: a, type: task, source: x, onSuccess: check }',
      '{ id: check, type: condition, onSuccess: yes, onFailure: no, condition: { all: [ { compare: { path: outputs.a.items.1, is: greater, valueAt: input.least } }, { not: { compare: { path: input.name, is: containing, value: "!" } } } ] } }',
      '{ id: yes, type: task, source: x }',
      '{ id: no, type: task, source: x }',
    );
    const endOf = (input: Json, items: number[]): Json =>
      runAll(flow, start(flow, input), (step) => done(step === 'a' ? { items } : step)).output;
    expect(endOf({ least: 2, name: 'n' }, [0, 3])).toBe('yes');
    expect(endOf({ least: 3, name: 'n' }, [0, 3])).toBe('no');
    expect(endOf({ least: 2, name: 'n!' }, [0, 3])).toBe('no');
    expect(endOf({ least: 2 }, [3])).toBe('no');
    expect(endOf({}, [0, 3])).toBe('no');
  });

  test('never looks at what data inherits', () => {
    const flow = flowOf(
      '{ id: check, type: condition, onSuccess: yes, onFailure: no, condition: { compare: { path: input.constructor.name, is: different, value: null } } }',
      '{ id: yes, type: task, source: x }',
      '{ id: no, type: task, source: x }',
    );
    expect(runAll(flow, start(flow, {}), done).output).toBe('no');
  });

  test('goes through branches side by side, and on with all their outputs', () => {
    const flow = flowOf(
      '{ id: both, type: parallel, branches: [left, right], onSuccess: after }',
      '{ id: left, type: task, source: x, onSuccess: left2 }',
      '{ id: left2, type: task, source: x }',
      '{ id: right, type: task, source: x }',
      '{ id: after, type: task, source: x }',
    );
    const begun = start(flow);
    expect(readySteps(flow, begun).map(({ step }) => step.id)).toEqual(['left', 'right']);
    const end = runAll(flow, begun, done);
    expect(end.outputs.find(({ step }) => step === 'both')?.output).toEqual({ left: 'left2', right: 'right' });
    expect(end.output).toBe('after');
  });

  test('ends the other branches when one fails', () => {
    const flow = flowOf(
      '{ id: both, type: parallel, branches: [left, deep], onFailure: mend }',
      '{ id: left, type: task, source: x }',
      '{ id: deep, type: parallel, branches: [one, two] }',
      '{ id: one, type: task, source: x }',
      '{ id: two, type: task, source: x }',
      '{ id: mend, type: task, source: x }',
    );
    const begun = start(flow);
    const two = readySteps(flow, begun).find(({ step }) => step.id === 'two')?.cursor.id ?? -1;
    const failed = advance(flow, begun, { cursor: two, step: 'two', attempt: 1, outcome: error });
    expect(readySteps(flow, failed).map(({ step }) => step.id)).toEqual(['mend']);
    expect(failed.failure).toEqual({ step: 'both', reason: 'branch' });
    expect(fits(flow, failed, { cursor: 1, step: 'left', attempt: 1, outcome: done(1) })).toBe(false);
  });

  test('ends a loop that takes more steps than it may', () => {
    const flow = flowOf('{ id: a, type: task, source: x, onSuccess: a }');
    let steps = 0;
    const end = runAll(flow, start(flow), () => done(++steps));
    expect(steps).toBe(50);
    expect(end).toMatchObject({ status: 'failed', failure: { step: 'a', reason: 'too many steps' } });
  });

  test('gives an event to the step that waits for it, and lets one that does not come fail', () => {
    const flow = flowOf(
      '{ id: wait, type: event-trigger, event: paid, onFailure: late }',
      '{ id: late, type: task, source: x }',
    );
    const begun = start(flow);
    expect(deliver(flow, begun, 'other', 1)).toBeNull();
    expect(deliver(flow, begun, 'paid', { sum: 5 })).toMatchObject({ status: 'completed', output: { sum: 5 } });
    const late = advance(flow, begun, { cursor: 0, step: 'wait', attempt: 1, outcome: { kind: 'gave-up' } });
    expect(late).toMatchObject({ failure: { step: 'wait', reason: 'timeout' } });
    expect(fits(flow, begun, { cursor: 0, step: 'wait', attempt: 1, outcome: done(1) })).toBe(false);
  });

  test('takes nothing while it is paused, and nothing ever again once it was aborted', () => {
    const flow = flowOf('{ id: a, type: task, source: x }');
    const begun = start(flow);
    const paused = control(begun, 'pause') as Execution;
    expect(readySteps(flow, paused)).toEqual([]);
    expect(control(paused, 'pause')).toBeNull();
    expect(readySteps(flow, control(paused, 'resume') as Execution).length).toBe(1);
    const aborted = control(paused, 'abort') as Execution;
    expect(aborted.status).toBe('aborted');
    expect(['pause', 'resume', 'abort'].map((action) => control(aborted, action as 'pause'))).toEqual([
      null,
      null,
      null,
    ]);
    expect(() => advance(flow, aborted, { cursor: 0, step: 'a', attempt: 1, outcome: done(1) })).toThrow(RangeError);
  });

  test('counts an output for which there is no room as a failure', () => {
    const ids = ['a', 'b', 'c', 'd'];
    const flow = flowOf(
      ...ids.map((id, index) => `{ id: ${id}, type: task, source: x, onSuccess: ${ids[index + 1] ?? 'end'} }`),
    );
    const large = 'x'.repeat(executionBounds.outputsBytes / 3);
    expect(runAll(flow, start(flow), () => done(large))).toMatchObject({
      status: 'failed',
      failure: { step: 'c', reason: 'output' },
    });
  });

  test('keeps its log bounded', () => {
    const flow = parseFlow(
      'id: f\nversion: "1"\nowner: o\ngreatestSteps: 1000\nsteps:\n  - { id: a, type: task, source: x, onSuccess: a }',
    );
    const end = runAll(flow, start(flow), done);
    expect(end.log.length).toBe(executionBounds.logLines);
    expect(end.linesDropped).toBe(1 + 1000 + 2 - executionBounds.logLines);
  });
});

/** What a step comes to, by its id: the same at every visit, so that no order of branches shows. */
const outcomeOf = (step: string, attempt: number): StepOutcome => {
  const draw = [...step].reduce((sum, digit) => (sum * 31 + digit.charCodeAt(0)) % 1009, 7);
  const attemptsToFail = draw % 4;
  return attempt > attemptsToFail || draw % 5 > 1 ? done(step) : error;
};

/**
 * Steps of a random line: each leads to later ones of its line, or to the end. Branches are lines of their own.
 */
const lineOf = (prefix: string, depth: number): fc.Arbitrary<Step[]> =>
  fc
    .array(
      fc.record({
        type: fc.constantFrom('task' as const, 'task' as const, 'condition' as const, 'parallel' as const),
        attempts: fc.integer({ min: 1, max: 4 }),
        forward: fc.tuple(fc.nat(3), fc.nat(3)),
        holds: fc.boolean(),
        below: depth === 0 ? fc.constant([]) : fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
      }),
      { minLength: 1, maxLength: depth === 2 ? 5 : 3 },
    )
    .chain((shapes) => {
      const branches = shapes.map((shape, index) =>
        shape.type === 'parallel' && depth > 0
          ? fc.tuple(...shape.below.map((_, branch) => lineOf(`${prefix}${index}.${branch}-`, depth - 1)))
          : fc.constant([] as Step[][]),
      );
      return fc.tuple(fc.constant(shapes), fc.tuple(...branches));
    })
    .map(([shapes, lines]) => {
      const idAt = (place: number): string => (place < shapes.length ? `${prefix}${place}` : 'end');
      return shapes.flatMap((shape, place): Step[] => {
        const id = idAt(place);
        // Always the next one, so that every step is reached; failures may jump, or fail the line.
        const onSuccess = idAt(place + 1);
        const onFailure = shape.forward[0] === 3 ? 'fail' : idAt(place + 1 + shape.forward[0]);
        const code = {
          timeout: 1,
          retryPolicy: { maxAttempts: shape.attempts, backoffMs: 1, factor: 1, greatest: 1 },
          resourceLimits: { memoryBytes: 1, fuel: 1, outputBytes: 1, stackBytes: 1 },
        };
        const below = lines[place] as Step[][];
        if (below.length > 0) {
          const branches = below.map((line) => (line[0] as Step).id);
          return [{ id, type: 'parallel', branches, onSuccess, onFailure }, ...below.flat()];
        }
        if (shape.type === 'condition') {
          const value = shape.holds;
          return [
            {
              id,
              type: 'condition',
              onSuccess,
              onFailure,
              condition: { compare: { path: 'input', is: 'equal', value } },
            },
          ];
        }
        return [{ id, type: 'task', source: id, onSuccess, onFailure, ...code }];
      });
    });

const randomFlow: fc.Arbitrary<Flow> = lineOf('s', 2).map((steps) => ({
  id: 'f',
  name: 'f',
  version: '1',
  owner: 'o',
  greatestSteps: 1_000,
  steps,
}));

/** The same meaning, told the plain way: a line at a time, one branch after the other. True when the line comes to its end. */
function reference(flow: Flow, from: string, input: Json): boolean {
  const stepAt = (id: string): Step => flow.steps.find((step) => step.id === id) as Step;
  const succeeds = (step: Step): boolean => {
    if (step.type === 'condition') {
      return 'compare' in step.condition && 'value' in step.condition.compare && step.condition.compare.value === input;
    }
    if (step.type === 'parallel') {
      return step.branches.map((branch) => reference(flow, branch, input)).every(Boolean);
    }
    const { maxAttempts } = (step as CodeStep).retryPolicy;
    return Array.from({ length: maxAttempts }, (_, index) => outcomeOf(step.id, index + 1)).some(
      ({ kind }) => kind === 'completed',
    );
  };
  let id = from;
  while (id !== 'end' && id !== 'fail') {
    const step = stepAt(id);
    id = succeeds(step) ? step.onSuccess : step.onFailure;
  }
  return id === 'end';
}

describe('a random flow', () => {
  test('ends as a plain recursive reading of it does, in whatever order its branches are run', async () => {
    let failures = 0;
    await fc.assert(
      fc.property(
        randomFlow,
        fc.boolean(),
        fc.iterator(fc.nat(31), { minLength: Number.POSITIVE_INFINITY }),
        (flow, input, draws) => {
          let execution = start(flow, input);
          while (execution.status === 'running') {
            const open = [...readySteps(flow, execution), ...retryingSteps(flow, execution)];
            const { value: draw } = draws.next();
            const chosen = open[(draw as number) % open.length];
            expect(chosen).toBeDefined();
            const { id: cursor, step, attempt } = (chosen as (typeof open)[number]).cursor;
            execution = advance(flow, execution, { cursor, step, attempt, outcome: outcomeOf(step, attempt) });
            const readBack = decode(executionCodec, encode(executionCodec, execution));
            expect(readBack).toEqual(execution);
            // Steps see the order of fields, too: the same at a node that was restarted.
            expect(JSON.stringify(stepInput(readBack, 1))).toBe(JSON.stringify(stepInput(execution, 1)));
          }
          const completes = reference(flow, (flow.steps[0] as Step).id, input);
          failures += completes ? 0 : 1;
          expect(execution.status).toBe(completes ? 'completed' : 'failed');
        },
      ),
      { numRuns: 500 },
    );
    expect(failures).toBeGreaterThan(20);
    expect(failures).toBeLessThan(480);
  });
});
