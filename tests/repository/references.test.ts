import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { placesOf, referencesOf, root, workspaces } from '../workspaces.ts';

/** All that is built before a package. */
function builtBefore(place: string, found = new Set<string>()): ReadonlySet<string> {
  for (const next of referencesOf(place)) {
    if (!found.has(next)) {
      found.add(next);
      builtBefore(next, found);
    }
  }
  return found;
}

/** Tests are built by nobody, nor is what a package's tsconfig.json excludes. */
function isLeftOut(place: string, file: string): boolean {
  const { exclude = [] } = JSON.parse(readFileSync(join(root, 'packages', place, 'tsconfig.json'), 'utf8')) as {
    readonly exclude?: readonly string[];
  };
  return file.endsWith('.test.ts') || exclude.some((folder) => `src/${file}`.startsWith(`${folder}/`));
}

/** The packages whose types a package's built sources need. */
function importedBy(place: string): string[] {
  const directory = join(root, 'packages', place, 'src');
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const sources = files.filter((file) => file.endsWith('.ts') && !isLeftOut(place, file));
  const texts = sources.map((file) => readFileSync(join(directory, file), 'utf8'));
  return placesOf(
    new Set(texts.flatMap((text) => [...text.matchAll(/from '(@qflow\/[a-z-]+)/g)].map(([, name]) => name!))),
  );
}

/** The benches are no workspace, and import some. */
const places = [...workspaces.map(({ place }) => place), '../bench'];

test.each(places)('%s is built after all that it imports, also where nothing is built yet', (place) => {
  const before = builtBefore(place);

  expect(importedBy(place).filter((one) => one !== place && !before.has(one))).toEqual([]);
});
