import { existsSync, readFileSync, statSync } from 'node:fs';
import type { LoadHookSync, ResolveHookSync } from 'node:module';
import { fileURLToPath } from 'node:url';
import { transform } from 'sucrase';

const typed = /\.m?ts$/;

/**
 * Finds what TypeScript finds: `./client.js` and `./client` may be client.ts. And whoever imports this package gets the one that
 * runs, wherever theirs is. `qflow-package:?name=…&from=…` finds a package from a directory of the user's.
 */
export const resolve: ResolveHookSync = (specifier, context, next) => {
  if (specifier.startsWith('qflow-package:')) {
    const { searchParams } = new URL(specifier);
    return next(searchParams.get('name')!, { ...context, parentURL: searchParams.get('from')! });
  }
  if (/^qflow-chaos(\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url });
  // CommonJS finds files by its own rules, and takes no URL.
  if (context.conditions.includes('require')) return next(specifier, context);
  return next(sourceOf(specifier, context.parentURL) ?? specifier, context);
};

function sourceOf(specifier: string, parentURL: string | undefined): string | undefined {
  if (!/^\.{1,2}\//.test(specifier) || parentURL?.startsWith('file:') !== true) return undefined;
  const written = new URL(specifier, parentURL).href;
  if (isFile(written)) return undefined;
  return [written.replace(/\.(m?)js$/, '.$1ts'), `${written}.ts`, `${written}.js`, `${written}/index.ts`].find(isFile);
}

const isFile = (url: string): boolean => existsSync(new URL(url)) && statSync(new URL(url)).isFile();

/** Takes the types out of TypeScript, and lines stay where they are. Node.js itself refuses enums, and files below node_modules. */
export const load: LoadHookSync = (url, context, next) => {
  if (!url.startsWith('file:') || !typed.test(new URL(url).pathname)) return next(url, context);
  const filePath = fileURLToPath(url);
  const { code } = transform(readFileSync(filePath, 'utf8'), {
    transforms: ['typescript'],
    disableESTransforms: true,
    filePath,
  });
  return { format: 'module', source: code, shortCircuit: true };
};
