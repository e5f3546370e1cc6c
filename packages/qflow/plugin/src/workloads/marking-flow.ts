import type { Json } from '@qflow/checkers';

/** The steps of the flow, each of which appends `MARK.STEP ` to the log of its execution. */
export const flowSteps = ['a', 'b', 'c'] as const;
export const flow = 'marks';
/** Fails at its first attempt, so that every execution has a step that is tried again. */
const retried = 'b';

const retryPolicy = { maxAttempts: 3, backoffMs: 50 };

/** The effect is not idempotent: whoever carries it out twice is found out by who reads the log. */
const source = (step: string, more = ''): string =>
  `${step === retried ? "if (input.attempt < 2) throw new Error('not yet'); " : ''}let sum = 0; for (let i = 0; i < 2000; i += 1) sum += i;
return { output: sum, effects: [{ kind: 'append', key: input.input.log, value: input.input.mark + '.${step} ' }${more}] };`;

export function definition(version: string, { talks, branches }: { talks: boolean; branches: boolean }): Json {
  const steps = talks ? talkingSteps : plainSteps;
  return {
    id: flow,
    name: 'Marks a log at each step',
    version,
    owner: 'chaos',
    steps: branches ? branched(steps) : steps,
  };
}

type Step = { readonly id: string; readonly onSuccess: string; readonly [field: string]: Json };

const plainSteps = flowSteps.map((id, place) => ({
  id,
  type: 'task',
  source: source(id),
  onSuccess: flowSteps[place + 1] ?? 'end',
  retryPolicy,
}));

/** What every step of code comes to. */
const sum = 1_999_000;

/**
 * The step that is tried again runs beside a condition, and beside a wait for an event that never comes. The last step fails, and
 * leaves no mark, unless all three were waited for and came to what they should.
 */
function branched(steps: readonly Step[]): readonly Step[] {
  const joined = JSON.stringify({ [retried]: sum, 'is-sum': true, 'waits-in-vain': null });
  const condition = { compare: { path: 'outputs.a', is: 'equal', value: sum } };
  return steps.flatMap((step): readonly Step[] => {
    if (step.onSuccess === retried) return [{ ...step, onSuccess: 'all' }];
    if (step.onSuccess === 'end') {
      return [
        {
          ...step,
          source: `if (JSON.stringify(input.outputs.all) !== '${joined}') throw new Error('joined wrongly'); ${step.source}`,
        },
      ];
    }
    if (step.id !== retried) return [step];
    return [
      { id: 'all', type: 'parallel', branches: [retried, 'is-sum', 'waits-in-vain'], onSuccess: step.onSuccess },
      { ...step, onSuccess: 'end' },
      { id: 'is-sum', type: 'condition', condition, onSuccess: 'end', onFailure: 'fail' },
      { id: 'waits-in-vain', type: 'event-trigger', event: 'never', timeout: 100, onSuccess: 'fail', onFailure: 'end' },
    ];
  });
}

/** The event by which executions talk. */
export const marked = 'marked';
const heard = ['heard-1', 'heard-2', 'heard-3'] as const;
const hears = (id: (typeof heard)[number], onSuccess: string) => ({
  id,
  type: 'event-trigger',
  event: marked,
  timeout: 60_000,
  onSuccess,
});
const effects = (of: readonly string[]): string => of.map((effect) => `, ${effect}`).join('');

/**
 * Each execution tells all others of itself as often as it listens, mostly before it does. The events that it has heard stand in the
 * log: whoever hears one twice is found out as above. So is a step that is tried once more than it may be: it leaves the mark of
 * the next one.
 */
const talkingSteps = [
  {
    id: 'a',
    type: 'task',
    source: source(
      'a',
      effects(heard.map((id) => `{ kind: 'publish-event', event: '${marked}', payload: input.input.mark + '/${id}' }`)),
    ),
    onSuccess: heard[0],
    retryPolicy,
  },
  hears(heard[0], 'b'),
  { id: 'b', type: 'task', source: source('b'), onSuccess: heard[1], retryPolicy },
  hears(heard[1], 'fails'),
  {
    id: 'fails',
    type: 'task',
    source: `if (input.attempt < 3) throw new Error('never'); ${source('c')}`,
    onSuccess: heard[2],
    onFailure: heard[2],
    retryPolicy: { maxAttempts: 2, backoffMs: 10 },
  },
  hears(heard[2], 'c'),
  {
    id: 'c',
    type: 'task',
    source: source(
      'c',
      effects(
        heard.map(
          (id) =>
            `{ kind: 'append', key: input.input.log, value: input.input.mark + '<' + input.outputs['${id}'] + ' ' }`,
        ),
      ),
    ),
    onSuccess: 'end',
    retryPolicy,
  },
];
