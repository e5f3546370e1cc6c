import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspaces.ts';
import { code, page } from './markdown.ts';
import { commentedIn } from './summaries.ts';

/** Groups whose members have a page of their own. */
const pages: Readonly<Record<string, string>> = { Faults: '../faults.md#the-built-in-faults', Checks: 'checks.md' };

const source = (file: string): string => readFileSync(join(root, 'packages/chaos/command/src', file), 'utf8');

/** Every name that `qflow-chaos` exports, in the groups of its index. */
export function libraryPage(): string {
  const groups = [...source('index.ts').matchAll(/^\/\/ (.+)\n\n(export(?:.+\n)+)/gm)];
  return page(
    '# Exports',
    'Every name that `qflow-chaos` exports. [The library](../extending.md#the-library) and [plugins](../extending.md#plugins) show them in use. The type declarations describe each name and its options, so your editor shows them.',
    ...groups.flatMap(([, title = '', text = '']) => section(title, exportsIn(text))),
  );
}

interface Exported {
  readonly name: string;
  readonly from: string;
}

const exportsIn = (text: string): readonly Exported[] =>
  [...text.matchAll(/export (?:\{([^}]*)\}|\* as (\w+)) from '(.*)'/g)].flatMap(
    ([, names, namespace = '', from = '']) =>
      (names ?? namespace)
        .split(',')
        .map((name) => ({ name: name.trim(), from }))
        .filter(({ name }) => name !== '' && !name.startsWith('type ')),
  );

const listed = (all: readonly Exported[]): string => all.map(({ name }) => code(name)).join(', ');

function section(title: string, all: readonly Exported[]): readonly string[] {
  if (all.length === 0) return [];
  if (title in pages) return [`## ${title}`, `${listed(all)}. See [${title.toLowerCase()}](${pages[title]}).`];
  const bare = all.find(({ name, from }) => !commentedIn(from.startsWith('.') ? 'qflow-chaos' : from).has(name));
  if (bare !== undefined) throw new Error(`the export "${bare.name}" of ${bare.from} has no comment`);
  return [`## ${title}`, listed(all)];
}
