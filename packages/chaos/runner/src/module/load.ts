import { existsSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';

let areHooked: Promise<unknown> | undefined;

/** Whether `--target` names a file, not one of the catalogue. */
export const isModule = (name: string): boolean => /\.[cm]?[jt]s$/.test(name);

/** What a module of the user's exports. @throws Error that says where it fails, in one line */
export async function exportsOf(path: string): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(path)) throw new Error('there is no such file');
  return imported(pathToFileURL(path).href, path);
}

/** The same of a package, as a module in `directory` would find it. */
export async function exportsOfPackage(name: string, directory: string): Promise<Readonly<Record<string, unknown>>> {
  const query = new URLSearchParams({ name, from: pathToFileURL(`${directory}/`).href });
  return imported(`qflow-package:?${query}`, `node_modules/${name}`).catch((thrown: Error) => {
    if (!thrown.message.includes(`Cannot find package '${name}'`)) throw thrown;
    throw new Error(`there is no such package; install it, or write ./${name} for a file`);
  });
}

async function imported(url: string, path: string): Promise<Readonly<Record<string, unknown>>> {
  areHooked ??= import('./hooks.ts').then(registerHooks);
  await areHooked;
  try {
    return (await import(url)) as Readonly<Record<string, unknown>>;
  } catch (thrown) {
    throw new Error(whyOf(thrown, path));
  }
}

/** With the line of the user's file that threw, where the stack has one. */
function whyOf(thrown: unknown, path: string): string {
  if (!(thrown instanceof Error)) return `it threw ${String(thrown)}`;
  const at = thrown.stack?.split('\n').find((line) => /^\s*at /.test(line) && line.includes(path));
  const line = /:(\d+)(?::\d+)?\)?$/.exec(at?.trim() ?? '')?.[1];
  const message = thrown.message.replace(`Error transforming ${path}: `, '');
  return `${thrown.name}: ${message}${line === undefined ? '' : ` (line ${line})`}`;
}
