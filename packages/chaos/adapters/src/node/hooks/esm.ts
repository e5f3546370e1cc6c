// The exports of an ES module cannot be replaced, so its source gets a call of the hook.
import Module, { type LoadHook } from 'node:module';
import { fileURLToPath } from 'node:url';
import { LOADER_VARIABLE } from '../variables.ts';
import { type Library, libraryAt, libraryNamed } from './library.ts';
import type { Internal } from './wrap.ts';

interface Patch {
  readonly url: RegExp;
  readonly find: RegExp;
  /** As `replace` takes it, with `HOOK` for the hook. It has no line break, so that stacks stay right. */
  readonly put: string;
}

type Hook = (library: Library, ...args: Internal[]) => unknown;

const KEY = 'qflow-chaos.hooks';
const patches: Patch[] = [];
const hooks: Hook[] = [];

export function onImport(patch: Patch, hook: Hook): void {
  const call = `globalThis[Symbol.for('${KEY}')](${hooks.push(hook) - 1}, import.meta.url)`;
  patches.push({ ...patch, put: patch.put.replace('HOOK', call) });
}

/** Its source runs in another thread, so it can use nothing of this module. */
const loaderOf =
  (all: readonly Patch[]): LoadHook =>
  async (url, context, next) => {
    const module = await next(url, context);
    const own = all.filter((patch) => patch.url.test(url));
    if (own.length === 0 || module.format !== 'module') return module;
    const source = Buffer.from(module.source as string).toString();
    return { ...module, source: own.reduce((text, { find, put }) => text.replace(find, put), source) };
  };

/** Costs a thread. */
export function patchModules(): void {
  libraryNamed('Node.js', () => process.versions.node).need(Module.register, 'module.register');
  const value = (at: number, url: string) => hooks[at]!.bind(undefined, libraryAt(fileURLToPath(url)));
  Object.defineProperty(globalThis, Symbol.for(KEY), { value });
  const list = patches.map(({ url, find, put }) => `{ url: ${url}, find: ${find}, put: ${JSON.stringify(put)} }`);
  process.env[LOADER_VARIABLE] = '1';
  Module.register(`data:text/javascript,${encodeURIComponent(`export const load = (${loaderOf})([${list}])`)}`);
  delete process.env[LOADER_VARIABLE];
}
