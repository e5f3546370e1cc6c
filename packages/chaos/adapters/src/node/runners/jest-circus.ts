import type { Internal } from '../hooks/wrap.ts';
import { begin, end, isChosen, nameOf, type Outcome, position } from './progress.ts';

const titlesOf = ({ parent, name }: Internal): string[] => (parent ? [...titlesOf(parent), name] : []);
const testsOf = (node: Internal): Internal[] => node.children?.flatMap(testsOf) ?? [node];

export function followCircus(file: string, environment: Internal): void {
  const { global: sandbox } = environment;
  const name = (node: Internal) => nameOf(file, titlesOf(node));
  function outcomeOf({ errors, invocations }: Internal): Outcome {
    if (errors.length === 0) return 'passed';
    return invocations <= sandbox[Symbol.for('RETRY_TIMES')] ? 'skipped' : 'failed';
  }
  const listeners: Record<string, (event: Internal, state: Internal) => unknown> = {
    setup({ runtimeGlobals = sandbox }) {
      runtimeGlobals.test.concurrent = runtimeGlobals.test;
    },
    run_start(_, { rootDescribeBlock }) {
      for (const test of testsOf(rootDescribeBlock)) if (!isChosen(name(test))) test.mode = 'skip';
    },
    hook_start: ({ hook }) => (position.group = name(hook.parent)),
    test_start: ({ test }) => isChosen(name(test)) && begin(name(test)),
    test_skip: () => position.test && end(position.test, 'skipped'),
    test_todo: () => position.test && end(position.test, 'skipped'),
    test_done: ({ test }) => end(name(test), outcomeOf(test), test.errors.flat()[0]),
  };
  const own = environment.handleTestEvent?.bind(environment);
  environment.handleTestEvent = (event: Internal, state: Internal) => {
    listeners[event.name]?.(event, state);
    return own?.(event, state);
  };
}
