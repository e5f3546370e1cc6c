import Module from 'node:module';
import { type Library, libraryAt } from './library.ts';
import { type Internal, wrap } from './wrap.ts';

type Hook = (module: { exports: Internal }, library: Library) => void;

const hooks: { readonly path: RegExp; readonly hook: Hook }[] = [];

/** Runs after each evaluation of a file, also in a sandbox of Jest. @param path below `node_modules` */
export function onLoad(path: RegExp, hook: Hook): void {
  hooks.push({ path, hook });
}

export function loaded(module: { exports: Internal; filename: string }): void {
  const [, below = ''] = /^.*\/node_modules\/(.*)/.exec(module.filename) ?? [];
  for (const { path, hook } of hooks) if (path.test(below)) hook(module, libraryAt(module.filename));
}

export function watchCommonJs(): void {
  wrap(Module.prototype, 'load', (load, args, module) => {
    const result = load(...args);
    loaded(module);
    return result;
  });
}
