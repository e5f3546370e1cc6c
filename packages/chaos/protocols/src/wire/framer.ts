/** Yields the part that it expects next, a line or a number of bytes, and is resumed with the start of that part as Latin-1. */
export type Grammar<Result = void> = Generator<'line' | number, Result, string>;

/** The most of one part that is kept in memory. */
export const MAX_TEXT = 16 * 1024;
/** The same for a request with SQL under the tap: its shape needs the words behind long values. */
export const MAX_SQL = 1024 * 1024;

interface Options {
  readonly onPiece?: ((piece: Buffer) => void) | undefined;
  /** The grammar has returned, or has met a length that cannot be. */
  readonly onEnd?: (() => void) | undefined;
  readonly maxText?: number;
  /** While this holds, the framer reads no further piece, and returns the bytes that are left. */
  readonly isPaused?: (() => boolean) | undefined;
}

export const clipped = (text: string): string => text.slice(0, MAX_TEXT);

/**
 * Runs a grammar over a stream, however that is split, and holds no byte back. Each piece goes to `onPiece` before the grammar
 * learns of it. Once the grammar has returned, the rest passes unparsed.
 */
export function framer(grammar: Grammar, options: Options): (bytes: Buffer) => Buffer | undefined {
  const { onPiece, onEnd, isPaused, maxText = MAX_TEXT } = options;
  const resume = (part: string): 'line' | number => {
    const next = grammar.next(part);
    if (next.value === 0) return resume('');
    if (!next.done && (next.value === 'line' || next.value > 0)) return next.value;
    onEnd?.();
    return Number.POSITIVE_INFINITY;
  };
  let expected = resume('');
  let text = '';

  return (bytes) => {
    for (let start = 0; start < bytes.length;) {
      if (isPaused?.()) return bytes.subarray(start);
      const end = expected === 'line' ? bytes.indexOf(10, start) + 1 || Number.POSITIVE_INFINITY : start + expected;
      const piece = bytes.subarray(start, end);
      start = end;
      text += piece.toString('latin1', 0, maxText - text.length);
      onPiece?.(piece);
      if (end <= bytes.length) {
        expected = resume(expected === 'line' ? text.trimEnd() : text);
        text = '';
      } else if (expected !== 'line') {
        expected -= piece.length;
      }
    }
    return undefined;
  };
}
