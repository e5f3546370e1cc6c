/** The last lines of one output stream of a process. The event of an unexpected exit has them as `output`. */
export type OutputEnd = { readonly lines: readonly string[]; readonly file?: string };

/** `; it said "one | two" (FILE)`, to append to a message. Empty where there is no output. */
export function quoteOutput(ends: readonly OutputEnd[]): string {
  const quotes = ends
    .filter(({ lines }) => lines.length > 0)
    .map(({ lines, file }) => `"${lines.join(' | ')}"${file === undefined ? '' : ` (${file})`}`);
  return quotes.length === 0 ? '' : `; it said ${quotes.join(' and ')}`;
}
