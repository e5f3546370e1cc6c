/** All texts of an outline lack comments and layout, and have a placeholder for each function inside them. */
export interface SourceOutline {
  /** Each follows the one around it. */
  readonly functions: SourceFunction[];
  /** The code that runs when the file loads. A class gives one for its head, and one for each member. */
  readonly statements: SourceStatement[];
}

export interface SourceFunction {
  /** With its class, as in `Card.spend`. A callback has the name of its call. */
  readonly name: string;
  readonly outer: SourceFunction | undefined;
  /** Of its first decorator, its first statement and its end, from 1. */
  readonly lines: readonly [first: number, body: number, last: number];
  text: string;
  decorators: string;
}

export interface SourceStatement {
  readonly text: string;
  /** It acts only through this name. So it may come or go with the code that uses the name. */
  readonly binds?: string | undefined;
  /** It only defines or registers a function. So a new one acts only where that function runs. */
  readonly isDefinition?: boolean;
}

/** A name that its own file never uses is read by other files or by a framework, or is imported for a side effect. */
export function usedNamesIn(source: string): (name: string) => string | undefined {
  const seen = new Set<string>();
  const used = new Set<string>();
  for (const [word] of source.matchAll(/[\p{ID_Continue}$]+/gu)) (seen.has(word) ? used : seen).add(word);
  return (name) => (used.has(name) ? name : undefined);
}

/** The functions that an adapter may mean by this line. */
export function functionsAt<One extends Pick<SourceFunction, 'lines'>>(all: readonly One[], line: number): One[] {
  const around = all.filter(({ lines: [first, , last] }) => first <= line && line <= last);
  const beginning = around.filter(({ lines: [, body] }) => line <= body);
  const candidates = beginning.length > 0 ? beginning : around;
  const latest = Math.max(...candidates.map(({ lines: [first] }) => first));
  return candidates.filter(({ lines: [first] }) => first === latest);
}
