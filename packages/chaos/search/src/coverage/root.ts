import { existsSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';

/** Where this framework is installed, or its checkout, in which Qflow stands beside it. */
export function rootOf(program: string): string {
  let root = dirname(program);
  while (!existsSync(join(root, 'package-lock.json')) && basename(root) !== 'qflow-chaos' && dirname(root) !== root) {
    root = dirname(root);
  }
  return root;
}

export const isLibrary = (path: string): boolean => path.includes(`${sep}node_modules${sep}`);
