import { refuse } from './refuse.ts';

// The switched engine imports this file: see plant.ts.

let bugs: { readonly on: ReadonlySet<string>; readonly reached: Set<string> } | null = null;

/** @public The sources with switches import it, which only the bundler sees. */
export function isBugOn(name: string): boolean {
  // What the engine makes while it loads would stay sound in all runs.
  if (bugs === null) refuse(`"${name}" cannot be planted: its function runs while the engine loads; move its change.`);
  bugs.reached.add(name);
  return bugs.on.has(name);
}

/**
 * Turns these bugs on, and all others off.
 * @returns the bugs, on or off, whose switches the engine reaches from now on
 */
export function turnOn(names: readonly string[]): ReadonlySet<string> {
  bugs = { on: new Set(names), reached: new Set() };
  return bugs.reached;
}
