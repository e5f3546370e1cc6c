import type { Library } from '../hooks/library.ts';
import type { Internal } from '../hooks/wrap.ts';
import { begin, end, isChosen, nameOf, position } from './progress.ts';

/** The default framework up to Jest 26. */
export function followJasmine(file: string, environment: Internal, runtime: Internal, { wrap, need }: Library): void {
  const names = new Map<string, string>();
  function choose(node: Internal, titles: readonly string[]) {
    const name = nameOf(file, titles);
    if (node.children || isChosen(name)) names.set(node.id, name);
    else node.disable();
    for (const child of node.children ?? []) choose(child, [...titles, child.description]);
  }
  const reporter = {
    suiteStarted: ({ id }: Internal) => (position.group = names.get(id)),
    specStarted: ({ id }: Internal) => names.has(id) && begin(names.get(id)!),
    specDone: ({ id, status, failedExpectations }: Internal) => {
      const outcome = status === 'passed' || status === 'failed' ? status : 'skipped';
      if (names.has(id)) end(names.get(id)!, outcome, failedExpectations?.[0]?.message);
    },
  };

  wrap(runtime, 'requireModule', (load, args) => {
    if (args[0] !== file || args[1] !== undefined) return load(...args);
    const { jasmine, it } = environment.global;
    const run = need(jasmine, 'jasmine').getEnv();
    it.concurrent = it;
    const result = load(...args);
    choose(run.topSuite(), []);
    run.addReporter(reporter);
    return result;
  });
}
