/** Before and after the line. */
const MOST_LINES = 5;

const openBrackets = (text: string): number => text.replace(/[^([{]/g, '').length - text.replace(/[^)\]}]/g, '').length;

const joined = (lines: readonly string[]): string =>
  lines.reduce((text, line) => `${text}${/(^|[([])$/.test(text) || /^[.)\]]/.test(line) ? '' : ' '}${line}`, '');

/** A call may span several lines, and a stack may name any of them. Gives it on one line, with its first and last. All count from 1. */
export function statementAround(source: readonly string[], line: number) {
  const lines = source.map((text) => text.trim());
  let from = line - 1;
  let to = line;
  const text = (): string => joined(lines.slice(from, to));
  while (from > Math.max(0, line - 1 - MOST_LINES) && (/^[.)\]}]/.test(text()) || openBrackets(text()) < 0)) from--;
  while (to < line + MOST_LINES && openBrackets(text()) > 0) to++;
  return { text: `${text()}${openBrackets(text()) > 0 ? ' …' : ''}`, first: from + 1, last: to };
}

export const statementAt = (source: readonly string[], line: number): string => statementAround(source, line).text;
