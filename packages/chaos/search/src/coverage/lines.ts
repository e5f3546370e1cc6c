import { type SourceMap, SourceMap as SourceMapOf, type SourceMapPayload } from 'node:module';

/** What V8 says of one script, as `NODE_V8_COVERAGE` has it written down: inner ranges come after those around them. */
export interface ScriptCoverage {
  readonly url: string;
  readonly functions: readonly {
    readonly ranges: readonly { readonly startOffset: number; readonly endOffset: number; readonly count: number }[];
  }[];
}

/** Of each source, its lines with code, and whether they ran. */
export type Lines = Map<string, Map<number, boolean>>;

/** Nothing but the ends of what stands before. */
const onlyEnds = /^[\s)}\];,]*$/;

/**
 * Adds what one process ran of a script: a line that ran in any of them did.
 * @param map leads to the source that the script was made from; null: it is the source
 */
export function addLines(
  lines: Lines,
  { url, functions }: ScriptCoverage,
  text: string,
  map: SourceMapPayload | null,
): void {
  const ran = new Uint8Array(text.length);
  const ranges = functions.flatMap((one) => one.ranges);
  ranges.sort((one, other) => one.startOffset - other.startOffset || other.endOffset - one.endOffset);
  for (const { startOffset, endOffset, count } of ranges) ran.fill(count > 0 ? 1 : 0, startOffset, endOffset);

  const entries = map === null ? null : new SourceMapOf(map);
  let start = 0;
  for (const [number, line] of text.split('\n').entries()) {
    const column = line.search(/\S/);
    const place = onlyEnds.test(line) ? null : placeOf(entries, url, number, column);
    if (place !== null) {
      const known = lines.get(place.source) ?? new Map<number, boolean>();
      lines.set(place.source, known);
      known.set(place.line, known.get(place.line) === true || ran[start + column] === 1);
    }
    start += line.length + 1;
  }
}

/** Where a line of a script comes from, counted from 1; null for one that has no source. */
function placeOf(map: SourceMap | null, url: string, line: number, column: number) {
  if (map === null) return { source: url, line: line + 1 };
  const entry = map.findEntry(line, column);
  return 'originalLine' in entry && entry.generatedLine === line
    ? { source: entry.originalSource, line: entry.originalLine + 1 }
    : null;
}
