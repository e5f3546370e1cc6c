import { existsSync, readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { transform } from 'sucrase';

/** How Node.js finds and loads modules, as far as it is asked here; synchronous or not, as whoever calls is. */
interface Resolved {
  readonly url: string;
  readonly format?: string | null;
  readonly shortCircuit?: boolean;
}
type Context = { readonly parentURL?: string | undefined };
type Next<Result> = (specifier: string, context?: object) => Result;

const typed = /\.m?ts$/;

/**
 * Finds what TypeScript finds: `./client.js` and `./client` may be client.ts. And whoever imports this package gets the one that
 * runs, wherever theirs is. `qflow-package:?name=…&from=…` finds a package from a directory of the user's.
 */
export function resolve<Result extends Resolved | Promise<Resolved>>(
  specifier: string,
  context: Context,
  next: Next<Result>,
): Result {
  if (specifier.startsWith('qflow-package:')) {
    const { searchParams } = new URL(specifier);
    return next(searchParams.get('name')!, { ...context, parentURL: searchParams.get('from')! });
  }
  if (/^qflow-chaos(\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url });
  return next(sourceOf(specifier, context.parentURL) ?? specifier, context);
}

function sourceOf(specifier: string, parentURL: string | undefined): string | undefined {
  if (!/^\.{1,2}\//.test(specifier) || parentURL?.startsWith('file:') !== true) return undefined;
  const written = new URL(specifier, parentURL).href;
  if (isFile(written)) return undefined;
  return [written.replace(/\.(m?)js$/, '.$1ts'), `${written}.ts`, `${written}.js`, `${written}/index.ts`].find(isFile);
}

const isFile = (url: string): boolean => existsSync(new URL(url)) && statSync(new URL(url)).isFile();

/** Takes the types out of what is TypeScript: Node.js 20 reads none. Lines stay where they are. */
export function load<Result>(
  url: string,
  context: object,
  next: Next<Result>,
): Result | { readonly format: 'module'; readonly source: string; readonly shortCircuit: true } {
  if (!url.startsWith('file:') || !typed.test(new URL(url).pathname)) return next(url, context);
  const filePath = fileURLToPath(url);
  const { code } = transform(readFileSync(filePath, 'utf8'), {
    transforms: ['typescript'],
    disableESTransforms: true,
    filePath,
  });
  return { format: 'module', source: code, shortCircuit: true };
}
