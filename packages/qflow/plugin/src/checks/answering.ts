import type { Model } from '@qflow/checkers';

/** By the name of an operation: the state after it, and its answer. */
export type Answers<State> = Readonly<Record<string, (before: State, value: never) => readonly [State, unknown]>>;

/** The model of something whose state decides every answer. Other operations are none of its business. */
export const answering = <State>(name: string, first: State, answers: Answers<State>): Model<State> => ({
  name,
  init: () => first,
  callOf: ({ f, value, result, outcome }) =>
    outcome === 'fail' || !Object.hasOwn(answers, f) ? undefined : { f, value, result },
  step(before, { f, value, result }) {
    const [after, answer] = answers[f]!(before, value as never);
    return result === undefined || isSame(result, answer) ? after : undefined;
  },
  describe: ({ f, value, result }) => `${f} ${JSON.stringify(value)}: ${JSON.stringify(result)}`,
});

/** An answer may be the mere name of a refusal, such as `stale` for `{stale: 3}`. */
const isSame = (result: unknown, answer: unknown): boolean =>
  JSON.stringify(result) === JSON.stringify(answer) ||
  (answer instanceof Object && Object.keys(answer).join() === result);
