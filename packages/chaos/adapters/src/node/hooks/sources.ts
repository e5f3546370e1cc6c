// Each way in which a runner evaluates a file passes here, but for the loader of ES modules.

import Module from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import vm from 'node:vm';
import { TEST_CODE } from '../../contract.ts';
import { projectPath } from '../tool/settings.ts';
import { pathOf } from './callers.ts';
import { type Internal, wrap } from './wrap.ts';

/** The bundle of `entries/rewrite.ts`. */
export const REWRITER = join(dirname(__filename), 'rewrite.cjs');

const globals: PropertyDescriptorMap = {};

export const isTestCode = (file: string): boolean =>
  isAbsolute(file) && !file.includes('/node_modules/') && TEST_CODE.test(projectPath(file));

export const fileOf = (site: NodeJS.CallSite): string => pathOf(site.getFileName()!);

/** Rewritten code calls this function, also in the contexts of Jest. */
export function withGlobal(name: string, value: unknown): void {
  globals[name] = { value, configurable: true, writable: true };
  Object.defineProperties(globalThis, globals);
}

/** @param patched gives the source of a library with its patches */
export function rewriteSources(patched: (source: string, file: string) => string): void {
  function rewritten(source: unknown, name: unknown): unknown {
    if (typeof source !== 'string' || typeof name !== 'string') return source;
    const file = pathOf(name);
    if (!isTestCode(file)) return patched(source, file);
    return Module.createRequire(__filename)(REWRITER).rewriteCalls(source, false);
  }
  const nameIn = (options: Internal): unknown => options?.filename ?? options?.identifier ?? options;

  wrap(Module.prototype, '_compile', (compile, [source, file, ...rest]) =>
    compile(rewritten(source, file), file, ...rest),
  );
  wrap(vm, 'runInThisContext', (run, [source, options]) => run(rewritten(source, nameIn(options)), options));
  wrap(vm, 'compileFunction', (compile, [source, names, options]) =>
    compile(rewritten(source, nameIn(options)), names, options),
  );
  for (const name of ['Script', 'SourceTextModule']) {
    const original = Reflect.get(vm, name);
    const construct = (target: Internal, [source, options]: unknown[], made: Internal): Internal =>
      Reflect.construct(target, [rewritten(source, nameIn(options)), options], made);
    if (original !== undefined) Reflect.set(vm, name, new Proxy(original, { construct }));
  }
  wrap(vm, 'createContext', (create, args) => {
    const context = create(...args);
    // The application may have frozen a context of its own.
    return Object.isExtensible(context) ? Object.defineProperties(context, globals) : context;
  });
}
