import { fileURLToPath } from 'node:url';
import { shownPath } from '@qflow/runner/results';
import type { Lines } from './lines.ts';

const usually = { files: 40, spans: 10 };
const everything = { files: Number.POSITIVE_INFINITY, spans: Number.POSITIVE_INFINITY };

/** What never ran, the files with most of it first. */
export function printedCoverage(lines: Lines, workingDirectory: string, isWhole = false): string {
  const { files: shownFiles, spans: shownSpans } = isWhole ? everything : usually;
  const files = [...lines].map(([source, known]) => {
    const never = [...known].flatMap(([line, ran]) => (ran ? [] : [line])).sort((one, other) => one - other);
    return { name: shownName(source, workingDirectory), count: known.size, never, known };
  });
  const total = files.reduce((sum, { count }) => sum + count, 0);
  const idle = files
    .filter(({ never }) => never.length > 0)
    .sort((one, other) => other.never.length - one.never.length);
  const never = idle.reduce((sum, file) => sum + file.never.length, 0);
  const width = Math.max(0, ...idle.slice(0, shownFiles).map(({ name }) => name.length));
  return [
    '',
    `Never ran: ${never} of ${total} lines (${share(never, total)}) in ${files.length} ${files.length === 1 ? 'file' : 'files'}`,
    ...idle
      .slice(0, shownFiles)
      .map(({ name, count, never: idleLines, known }) =>
        `  ${name.padEnd(width)}  ${share(idleLines.length, count).padStart(5)}  ${spansOf(idleLines, known, shownSpans)}`.trimEnd(),
      ),
    ...(idle.length > shownFiles ? [`  and ${idle.length - shownFiles} more files, which --all lists`] : []),
    '',
  ].join('\n');
}

const share = (part: number, whole: number): string => `${Math.round((part / whole) * 100)} %`;

function shownName(source: string, workingDirectory: string): string {
  const path = source.startsWith('file:') ? fileURLToPath(source) : source;
  return shownPath(path, workingDirectory);
}

/** `12–30, 45`: lines without code between two that never ran join them. */
function spansOf(never: readonly number[], known: ReadonlyMap<number, boolean>, shownSpans: number): string {
  const spans: [first: number, last: number][] = [];
  for (const line of never) {
    const span = spans.at(-1);
    const between = span === undefined ? [] : Array.from({ length: line - span[1] - 1 }, (_, at) => span[1] + 1 + at);
    if (span !== undefined && !between.some((one) => known.has(one))) span[1] = line;
    else spans.push([line, line]);
  }
  const shown = spans.slice(0, shownSpans).map(([first, last]) => (first === last ? `${first}` : `${first}–${last}`));
  return [...shown, ...(spans.length > shownSpans ? [`and ${spans.length - shownSpans} more`] : [])].join(', ');
}
