import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';
import { withoutControls } from '../markup.ts';

/** Beside a label. A narrower terminal breaks such lines itself. */
const LEAST_COLUMNS = 16;

/** How many columns of a terminal a text takes. */
export const widthOf = (text: string): number => stringWidth(text);

/** One line of at most `width` columns, with `…` where something was cut. */
export function fit(text: string, width: number): string {
  const line = oneLine(text);
  if (widthOf(line) <= width) return line;
  const [start] = width > 1 ? wrapAnsi(line, width - 1, { hard: true, wordWrap: false }).split('\n') : [''];
  return width < 1 ? '' : `${start}…`;
}

export const pad = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - widthOf(text)));
export const padLeft = (text: string, width: number): string => ' '.repeat(Math.max(0, width - widthOf(text))) + text;

/** Text from outside as it may stand in a line: no control character reaches the terminal. */
export const oneLine = (text: string): string => withoutControls(text.replace(/\s+/g, ' ').trim());

/** Cuts a text into lines of at most `width` columns, at spaces, and inside a word only where it is longer than a line. */
export const wrap = (text: string, width: number): readonly string[] =>
  wrapAnsi(oneLine(text), Math.max(1, width), { hard: true }).split('\n');

/** An indented text, whose further lines are indented twice. */
export const paragraph = (text: string, width: number): string[] =>
  wrap(text, width - 4).map((line, at) => `${at === 0 ? '  ' : '    '}${line}`);

/** A text after a label, whose further lines begin below its first. */
export const hanging = (label: string, text: string, width: number): string[] =>
  wrap(text, Math.max(LEAST_COLUMNS, width - widthOf(label))).map(
    (line, at) => `${at === 0 || label.endsWith('│ ') ? label : ' '.repeat(widthOf(label))}${line}`,
  );
