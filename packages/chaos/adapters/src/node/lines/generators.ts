import { isPromise } from 'node:util/types';
import { quietly } from '../../quietly.ts';
import { pathOf } from '../hooks/callers.ts';
import { locate } from '../hooks/inspector.ts';

// Older targets compile `await` to `yield`. A lazy query then starts in the compiler's helper, after its generator has left the stack.

const urlsOfScripts = new Map<string, string>();

/** Tells which generator has just yielded a lazy query. It patches generators until it is closed. */
export class Generators {
  readonly #realms = new WeakSet<object>();
  readonly #undos: (() => void)[] = [];
  #yielded: Generator | undefined;

  /** The generator for which this new promise wraps a query, if any. */
  behind(promise: object): Generator | undefined {
    quietly(() => this.#follow(promise));
    const generator = this.#yielded;
    this.#yielded = undefined;
    return generator;
  }

  close(): void {
    for (const undo of this.#undos.splice(0)) undo();
  }

  /** Each sandbox of Jest has generators of its own. */
  #follow(promise: object): void {
    const compile = promise.constructor.constructor as FunctionConstructor;
    if (this.#realms.has(compile)) return;
    this.#realms.add(compile);
    const prototype = Object.getPrototypeOf(compile('return function* () {}')()).prototype;
    const { next } = prototype;
    const remember = (generator: Generator, { done, value }: IteratorResult<unknown>): void => {
      const isLazy = !done && Object(value) === value && !isPromise(value) && 'then' in (value as object);
      this.#yielded = isLazy ? generator : undefined;
    };
    prototype.next = function (this: Generator, ...given: unknown[]) {
      const result = next.apply(this, given);
      quietly(() => remember(this, result));
      return result;
    };
    this.#undos.push(() => Object.assign(prototype, { next }));
  }
}

/** The `yield` at which a generator waits. Only the inspector can tell. @param model any site, for its other methods */
export function siteOfYield(generator: Generator, model: NodeJS.CallSite): NodeJS.CallSite {
  const { scriptId, lineNumber, columnNumber } = locationOf(generator);
  // The inspector makes a URL of each path, and Jest keeps its source maps by path.
  const url = pathOf(urlsOfScripts.get(scriptId)!);
  const answers: Record<string, unknown> = {
    getFileName: url,
    getScriptNameOrSourceURL: url,
    getLineNumber: lineNumber + 1,
    getColumnNumber: columnNumber + 1,
    isToplevel: true,
    toString: `${url}:${lineNumber + 1}:${columnNumber + 1}`,
  };
  // The libraries for source maps copy the methods from the prototype of a site.
  const names = Object.getOwnPropertyNames(Object.getPrototypeOf(model));
  return Object.create(Object.fromEntries(names.map((name) => [name, () => answers[name] ?? null])));
}

function locationOf(generator: Generator) {
  const session = new (require('node:inspector') as typeof import('node:inspector')).Session();
  session.connect();
  try {
    const location = locate(session, 'Generator', generator);
    if (!urlsOfScripts.has(location.scriptId)) {
      session.on('Debugger.scriptParsed', ({ params }) => urlsOfScripts.set(params.scriptId, params.url));
      session.post('Debugger.enable');
    }
    return location;
  } finally {
    session.disconnect();
  }
}

const ownHelpers = /(?:^|\.)(?:__awaiter|__async|__generator|asyncGeneratorStep)$/;
const innerHelpers = /^(?:fulfilled|rejected|step|adopt|_next|_throw)$/;

/** Drops the frames of the helpers with which TypeScript, Babel, SWC and esbuild run an async function. */
export function withoutHelpers(sites: readonly NodeJS.CallSite[]): readonly NodeJS.CallSite[] {
  const nameOf = (site: NodeJS.CallSite | undefined): string => site?.getFunctionName() ?? '';
  const files = new Set(sites.filter((site) => ownHelpers.test(nameOf(site))).map((site) => site.getFileName()));
  const isNamed = (site: NodeJS.CallSite | undefined): boolean =>
    site !== undefined &&
    files.has(site.getFileName()) &&
    [ownHelpers, innerHelpers].some((names) => names.test(nameOf(site)));
  const isExecutor = (depth: number): boolean =>
    nameOf(sites[depth + 1]) === 'Promise' && (isNamed(sites[depth + 2]) || isNamed(sites[depth - 1]));
  // Babel and SWC make the promise in a function without a name.
  const isMaker = (depth: number): boolean => nameOf(sites[depth]) === '' && isExecutor(depth - 2);
  return sites.filter((site, depth) => !isNamed(site) && !isExecutor(depth) && !isMaker(depth));
}
