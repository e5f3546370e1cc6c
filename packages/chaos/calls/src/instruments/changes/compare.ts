import type { SourceFunction, SourceOutline, SourceStatement } from './outline.ts';

export interface ComparedFunction extends Pick<SourceFunction, 'name' | 'lines'> {
  /** `inside`: only a function within it has changed, such as a callback for errors. */
  readonly change: 'decorators' | 'body' | 'inside' | undefined;
}

export interface SourceChange {
  /** All of the present version. */
  readonly functions: readonly ComparedFunction[];
  readonly hasChangedOutsideFunctions: boolean;
}

/** @throws SyntaxError */
export async function compareSources(path: string, before: string, after: string): Promise<SourceChange> {
  // Only `--since` pays for loading the parsers.
  const outlineOf = path.endsWith('.py')
    ? (await import('./python.ts')).outlineOfPython
    : (await import('./javascript.ts')).outlineOfJavaScript;
  const old = outlineOf(before, path);
  const now = outlineOf(after, path);
  return { functions: comparedFunctions(old, now), hasChangedOutsideFunctions: differ(old.statements, now.statements) };
}

/** Namesakes are told apart by their order. */
function byName({ functions }: SourceOutline): ReadonlyMap<string, SourceFunction> {
  const keys = new Map<SourceFunction | undefined, string>();
  const counts = new Map<string, number>();
  for (const one of functions) {
    const name = `${keys.get(one.outer) ?? ''}\n${one.name}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    keys.set(one, `${name} ${counts.get(name)}`);
  }
  return new Map(functions.map((one) => [keys.get(one)!, one]));
}

function comparedFunctions(old: SourceOutline, now: SourceOutline): readonly ComparedFunction[] {
  const earlier = byName(old);
  const changes = new Map<SourceFunction, ComparedFunction['change']>();
  for (const [key, one] of byName(now)) {
    const { text, decorators = one.decorators } = earlier.get(key) ?? {};
    if (text === one.text && decorators === one.decorators) continue;
    changes.set(one, decorators === one.decorators ? 'body' : 'decorators');
    for (let { outer } = one; outer && !changes.has(outer); { outer } = outer) changes.set(outer, 'inside');
  }
  return now.functions.map((one) => ({ name: one.name, lines: one.lines, change: changes.get(one) }));
}

function differ(old: readonly SourceStatement[], now: readonly SourceStatement[]): boolean {
  function shared(own: readonly SourceStatement[], others: readonly SourceStatement[]): string {
    const names = new Set(others.map(({ binds }) => binds));
    const bindings = own.filter(({ binds }) => binds !== undefined && names.has(binds));
    // Tools sort imports, and the order of other statements matters, as with middleware.
    const ordered = [
      ...own.filter(({ binds }) => binds === undefined),
      ...bindings.sort((a, b) => a.binds!.localeCompare(b.binds!)),
    ];
    return ordered.map(({ text }) => text).join('\n');
  }
  const known = new Set(old.map(({ text }) => text));
  const kept = now.filter(({ isDefinition, text }) => !isDefinition || known.has(text));
  return shared(old, now) !== shared(kept, old);
}
