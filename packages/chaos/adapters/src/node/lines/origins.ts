import { createHook, executionAsyncResource } from 'node:async_hooks';
import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { quietly } from '../../quietly.ts';
import { Generators, siteOfYield, withoutHelpers } from './generators.ts';

/** A stack, and the origin of the promise, timer or socket whose callback has begun it. */
export interface Origin {
  /** V8 builds the sites at the first access, which most origins never get. */
  readonly trace: { readonly stack: readonly NodeJS.CallSite[] };
  readonly parent: Origin | undefined;
  /** The generator that has yielded the lazy query that this promise runs. */
  readonly generator?: Generator | undefined;
}

/** Bounds the memory if the tool dies during a probe. */
const MOST_ORIGINS = 200_000;
const TRACER = 'Error.stackTraceLimit = 60; Error.prepareStackTrace = (_, sites) => sites; () => new Error()';

/** The tracer has a context of its own, so the application's `Error` stays as it is. */
let trace: (() => Origin['trace']) | undefined;

/** Remembers the stack that has made each asynchronous resource. That slows the process, so it lasts for one probe. */
export class Origins {
  readonly #ofResources = new WeakMap<object, Origin>();
  readonly #pending = new Map<number, object>();
  readonly #generators = new Generators();
  #settled: object[] | undefined;
  #count = 0;
  readonly #hook = createHook({
    init: (id, type, _, resource) => {
      if (++this.#count > MOST_ORIGINS) this.close();
      quietly(() => this.note([resource], type === 'PROMISE' ? this.#generators.behind(resource) : undefined));
      if (type === 'PROMISE' && this.#settled === undefined) this.#pending.set(id, resource);
    },
    promiseResolve: (id) => {
      const promise = this.#pending.get(id);
      if (promise !== undefined) this.#settled?.push(promise);
      this.#pending.delete(id);
    },
  }).enable();

  /** Makes the present stack the origin of these. */
  note(resources: readonly object[], generator?: Generator): void {
    trace ??= runInNewContext(TRACER);
    const origin = { trace: trace!(), parent: this.of(executionAsyncResource()), generator };
    for (const resource of resources) this.#ofResources.set(resource, origin);
  }

  of(resource: object): Origin | undefined {
    return this.#ofResources.get(resource);
  }

  /** Gives the function that ends the watch, and tells the origins of the promises that were rejected meanwhile. */
  watchRejections(): () => readonly (Origin | undefined)[] {
    const settled: object[] = [];
    this.#settled = settled;
    return () => {
      this.#settled = undefined;
      return settled.filter(isRejected).map((promise) => this.of(promise));
    };
  }

  close(): void {
    this.#hook.disable();
    this.#generators.close();
  }
}

/** A handler would tell it too, but would hide an unhandled rejection. */
const isRejected = (promise: object): boolean =>
  /^[^{]*\{\s*<rejected>/.test(inspect(promise, { depth: 0, customInspect: false, colors: false }));

/** One stack of callers. An async function is in the chain once for each `await` so far, and only the latest counts. */
export function sitesOf(origin: Origin | undefined): readonly NodeJS.CallSite[] {
  const chain: (readonly NodeJS.CallSite[])[] = [];
  // Only the nearest such generator still waits where it has yielded.
  let waiting: NodeJS.CallSite | undefined;
  for (let link = origin; link !== undefined; link = link.parent) {
    const { trace, generator } = link;
    if (generator !== undefined && waiting === undefined) {
      waiting = quietly(() => siteOfYield(generator, trace.stack[0]!));
      if (waiting !== undefined) chain.push([waiting]);
    }
    chain.push(trace.stack);
  }
  const all = withoutHelpers(chain.flat());
  const byFunction = new Map<string, NodeJS.CallSite>();
  // V8's async frames add the callers that have waited since before the probe.
  for (const site of [...all.filter((one) => !one.isAsync()), ...all.filter((one) => one.isAsync())]) {
    const start = [site.getEnclosingLineNumber?.(), site.getEnclosingColumnNumber?.()];
    const key = [site.getFileName(), site.getFunctionName(), ...start].join();
    if (!byFunction.has(key)) byFunction.set(key, site);
  }
  return [...byFunction.values()];
}
