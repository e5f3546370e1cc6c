import { parseSync } from '@swc/core';

/** The body of a function, by its bytes in the UTF-8 of a source. The end is the first byte after it. */
export interface Body {
  readonly start: number;
  readonly end: number;
  /** Otherwise it is the expression of an arrow function. */
  readonly isBlock: boolean;
}

export type ChangedBody = readonly [sound: Body, broken: Body];

/**
 * The smallest functions that hold all that differs between two sources in TypeScript.
 * @returns null when something differs outside of all functions
 * @throws Error when a source has bad syntax
 */
export const changedBodies = (sound: string, broken: string): readonly ChangedBody[] | null =>
  changedIn(treeOf(sound), treeOf(broken));

const treeOf = (source: string): unknown => parseSync(source, { syntax: 'typescript', target: 'esnext' });

type Tree = Readonly<Record<string, unknown>>;

const isTree = (value: unknown): value is Tree => typeof value === 'object' && value !== null;
const isSpan = (tree: Tree): boolean => 'start' in tree && 'end' in tree;
const isFunction = (tree: Tree): boolean => 'params' in tree && isTree(tree.body);

function changedIn(sound: unknown, broken: unknown): readonly ChangedBody[] | null {
  if (!isTree(sound) || !isTree(broken)) return sound === broken ? [] : null;
  // A change moves all that follows it, and may give its scopes (`ctxt`) other numbers.
  if (isSpan(sound) && isSpan(broken)) return [];
  const changed: ChangedBody[] = [];
  for (const key of Object.keys({ ...sound, ...broken })) {
    if (key === 'ctxt') continue;
    const inner = changedIn(sound[key], broken[key]) ?? (key === 'body' ? wholeBodies(sound, broken) : null);
    if (inner === null) return null;
    changed.push(...inner);
  }
  return changed;
}

function wholeBodies(sound: Tree, broken: Tree): readonly ChangedBody[] | null {
  if (!isFunction(sound) || !isFunction(broken)) return null;
  const [one, other] = [bodyOf(sound), bodyOf(broken)];
  return one.isBlock === other.isBlock ? [[one, other]] : null;
}

function bodyOf({ body }: Tree): Body {
  const { span, stmts } = body as { readonly span: Pick<Body, 'start' | 'end'>; readonly stmts?: unknown };
  // swc counts bytes from 1.
  return { start: span.start - 1, end: span.end - 1, isBlock: stmts !== undefined };
}
