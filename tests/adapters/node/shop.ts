import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Project } from '../project.ts';
import { outside } from './outside.ts';
import { modulesOf, type PackageSet } from './packages.ts';

export interface Choice {
  readonly packages?: PackageSet;
  /** Absent: the version that runs this test. */
  readonly node?: 20 | 24;
  readonly stores?: string;
  /** `STORE` names a file of shop/stores, `DRIVER` its package, and `CLIENT` an export of shop/clients.js. */
  readonly variables?: Readonly<Record<string, string>>;
}

export async function shop(command: string, choice: Choice = {}): Promise<Project> {
  const { packages = 'newest', node, stores = 'postgres', variables } = choice;
  const modules = await modulesOf(packages);
  const folders = node === undefined ? [modules] : [modules, await modulesOf(`node${node}`)];
  const PATH = [...folders.map((one) => join(one, '.bin')), process.env.PATH].join(delimiter);
  const folder = fileURLToPath(new URL('shop', import.meta.url));
  return {
    folder,
    command: command.split(' '),
    stores,
    modules,
    variables: { PATH, ...(await outside()).variables, ...variables },
  };
}

export const endpoint = (name: string): string => `POST /cards/{id}/${name}`;
