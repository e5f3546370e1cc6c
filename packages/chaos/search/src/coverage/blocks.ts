import type { ScriptCoverage } from './lines.ts';

/**
 * Tells how often each block of code ran. V8 leaves out a block that ran as often as the one around it, so this remembers all
 * that it has heard of.
 */
export class Blocks {
  /** Where they begin, by their script. */
  readonly #starts = new Map<string, Set<number>>();

  /** Those that ran, each by its script and offset. */
  countsIn(scripts: readonly ScriptCoverage[]): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const { url, functions } of scripts) {
      const ranges = functions.flatMap((one) => one.ranges);
      // The innermost of those around a place comes last.
      ranges.sort((one, other) => one.startOffset - other.startOffset || other.endOffset - one.endOffset);
      const starts = this.#starts.get(url) ?? new Set<number>();
      this.#starts.set(url, starts);
      for (const { startOffset } of ranges) starts.add(startOffset);
      for (const start of starts) {
        const around = ranges.findLast(({ startOffset, endOffset }) => startOffset <= start && start < endOffset);
        if (around !== undefined && around.count > 0) counts.set(`${url}:${start}`, around.count);
      }
    }
    return counts;
  }
}
