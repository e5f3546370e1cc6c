// The exports of an ES module cannot be replaced, so its source gets a call of the hook.

import Module, { type LoadHook } from 'node:module';
import { TEST_CODE } from '../../contract.ts';
import { root } from '../tool/settings.ts';
import { LOADER_VARIABLE } from '../tool/variables.ts';
import { pathOf } from './callers.ts';
import { type Library, libraryAt, libraryNamed } from './library.ts';
import { REWRITER, rewriteSources, withGlobal } from './sources.ts';
import type { Internal } from './wrap.ts';

interface Patch {
  readonly url: RegExp;
  readonly find: RegExp;
  /** As `replace` takes it, with `HOOK` for the hook. It has no line break, so that stacks stay right. */
  readonly put: string;
}

type Hook = (library: Library, ...args: Internal[]) => unknown;

const KEY = '__qflowChaosHook';
const ofModules: Patch[] = [];
const ofAllFormats: Patch[] = [];
const hooks: Hook[] = [];

const withHook = (patch: Patch, hook: Hook): Patch => ({
  ...patch,
  put: patch.put.replace('HOOK', `${KEY}(${hooks.push(hook) - 1}, FILE)`),
});

/** For a library whose CommonJS build has another hook, or that has none. */
export function onImport(patch: Patch, hook: Hook): void {
  ofModules.push(withHook(patch, hook));
}

/** Patches a library in any format, and under any runner. */
export function onSource(patch: Patch, hook: Hook): void {
  ofAllFormats.push(withHook(patch, hook));
}

// The source of the next two functions runs in another thread, so they can use nothing of this module.

function patched(all: readonly Patch[], source: string, url: string): string {
  const file = JSON.stringify(url).replace(/\$/g, '$$$$');
  const own = all.filter((patch) => patch.url.test(url));
  return own.reduce((text, { find, put }) => text.replace(find, put.split('FILE').join(file)), source);
}

const loaderOf =
  (
    all: readonly Patch[],
    patch: typeof patched,
    rewrite: (text: string, url: string) => string,
    isTest: (url: string) => boolean,
  ): LoadHook =>
  async (url, context, next) => {
    const module = await next(url, context);
    const isWanted = isTest(url) || all.some((one) => one.url.test(url));
    if (!isWanted || !/^module/.test(module.format ?? '') || !module.source) return module;
    const source = Buffer.from(module.source as string).toString();
    return { ...module, source: isTest(url) ? rewrite(source, url) : patch(all, source, url) };
  };

export function patchSources(): void {
  withGlobal(KEY, (at: number, url: string) => hooks[at]!.bind(undefined, libraryAt(pathOf(url))));
  rewriteSources((source, file) => patched(ofAllFormats, source, file));
}

/** Costs a thread. */
export function patchModules(): void {
  libraryNamed('Node.js', () => process.versions.node).need(Module.register, 'module.register');
  const list = [...ofModules, ...ofAllFormats].map(
    ({ url, find, put }) => `{ url: ${url}, find: ${find}, put: ${JSON.stringify(put)} }`,
  );
  // ts-node checks the types of a source that this loader has read.
  const checksTypes = /\bts-node\b/.test([process.env.NODE_OPTIONS, ...process.execArgv].join());
  const loader = `
    import { createRequire } from 'node:module';
    import { relative } from 'node:path';
    import { fileURLToPath } from 'node:url';
    const rewriter = ${JSON.stringify(REWRITER)};
    const isTypeScript = (url) => /\\.[cm]?ts(\\?|$)/.test(url);
    const rewrite = (source, url) => createRequire(rewriter)(rewriter).rewriteCalls(source, isTypeScript(url));
    const isTest = (url) =>
      url.startsWith('file:') && !url.includes('/node_modules/') && !(${checksTypes} && isTypeScript(url)) &&
      ${TEST_CODE}.test(relative(${JSON.stringify(root)}, fileURLToPath(url)));
    export const load = (${loaderOf})([${list}], ${patched}, rewrite, isTest);`;
  process.env[LOADER_VARIABLE] = '1';
  // Node.js 26 deprecates this call, but the newer hooks would see a source only after the project's own loaders have changed it.
  const wasQuiet = process.noDeprecation;
  if (!wasQuiet) process.noDeprecation = true;
  Module.register(`data:text/javascript,${encodeURIComponent(loader)}`);
  if (!wasQuiet) process.noDeprecation = false;
  delete process.env[LOADER_VARIABLE];
}
