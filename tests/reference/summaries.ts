import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspaces.ts';

/** An exported function that makes a part of a catalogue. */
export interface Made {
  readonly maker: string;
  /** The first paragraph of the comment above the function. */
  readonly summary: string;
}

const commented = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\nexport function (\w+)\((?:(?!\nexport )[\s\S])*?\): (\w+) \{/g;

/** Every exported function below a folder that returns a `type`, in the order of its files. */
export function makersIn(folder: string, type: string): readonly Made[] {
  return sourcesIn(folder).flatMap((text) =>
    [...text.matchAll(commented)].flatMap(([, comment = '', maker = '', made]) =>
      made === type ? [{ maker, summary: firstParagraph(comment) }] : [],
    ),
  );
}

/** Every check below a folder. Read from the source, since many checks cannot be made without options. */
export const checksIn = (folder: string) =>
  sourcesIn(folder).flatMap((text) =>
    [...text.matchAll(/name: '([\w-]+)',\s+meaning:\s+['"](.*)['"],\n/g)].map(([, name = '', meaning = '']) => ({
      name,
      meaning,
    })),
  );

const afterComment = /\*\/\nexport (?:async function|function|const|class) (\w+)/g;
const commentedNames = new Map<string, ReadonlySet<string>>();

/** The exported values of a workspace package that have a comment above them. */
export function commentedIn(workspace: string): ReadonlySet<string> {
  if (!commentedNames.has(workspace)) {
    const sources = sourcesIn(join('../node_modules', workspace, 'src'));
    commentedNames.set(
      workspace,
      new Set(sources.flatMap((text) => [...text.matchAll(afterComment)].map(([, name = '']) => name))),
    );
  }
  return commentedNames.get(workspace)!;
}

function sourcesIn(folder: string): readonly string[] {
  const directory = join(root, 'packages', folder);
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
    .sort()
    .map((file) => readFileSync(join(directory, file), 'utf8'));
}

const firstParagraph = (comment: string): string =>
  comment
    .replaceAll(/^ *\* ?/gm, '')
    .trim()
    .split('\n\n')[0]!
    .replaceAll('\n', ' ');
