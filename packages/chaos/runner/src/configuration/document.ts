import { extname } from 'node:path';
import { Misuse } from '@qflow/core';
import { readText } from '@qflow/host';
import { type Document, isMap, isScalar, LineCounter, parseDocument, type YAMLParseError } from 'yaml';
import { withTextAsTyped } from './as-typed.ts';
import { marksIn } from './from-init.ts';

/** Names and places in lists, from the whole file inwards. */
export type Path = readonly (string | number)[];

/** A configuration file as it was read. */
export interface ConfigurationFile {
  readonly said: unknown;
  /** It has nothing but comments and spaces. */
  readonly isEmpty: boolean;
  /** The guesses of `init` that still have their comment, with their places. */
  readonly marks: readonly string[];
  /** `FILE:LINE:COLUMN` of a value, or of its name; for one that is missing, where it would stand. */
  placeOf(path: Path, isKey?: boolean): string;
}

/** Reads a file; JSON is read as the YAML that it is. @throws Misuse with the line and column at which it is broken */
export function openConfiguration(file: string, workingDirectory: string, label = '--config'): ConfigurationFile {
  if (!['.yaml', '.yml', '.json'].includes(extname(file).toLowerCase())) {
    throw new Misuse(label, `${label} ${file}: must be a .yaml, .yml or .json file`);
  }

  const lines = new LineCounter();
  // The parser knows no lone CR, and would take such a file for one long comment.
  const text = readNamedFile(file, workingDirectory, label).replace(/\r(?!\n)/g, '\n');
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, merge: true });
  const place = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${file}:${line}:${col}`;
  };
  const conflictAt = text.search(/^(<{7}|>{7})( |$)/m);
  if (conflictAt >= 0)
    throw new Misuse(file, `${place(conflictAt)}: the file has a merge conflict; resolve it, and remove its markers`);
  const broken = document.errors[0];
  if (broken !== undefined) throw new Misuse(file, `${place(broken.pos[0])}: ${inWords(broken, text)}`);
  return {
    said: toValue(document, file, text),
    isEmpty: document.contents === null || (isScalar(document.contents) && document.contents.value === null),
    marks: marksIn(file, text),
    placeOf: (path, isKey = false) => place(offsetOf(document, { path, isKey })),
  };
}

/** A request with JSON in it is the likeliest text that YAML takes for something else. */
function inWords({ code, message, pos: [offset] }: YAMLParseError, text: string): string {
  if (/^\s*```/.test(text)) return 'the file begins with the fence of a Markdown block; remove the lines with ```';
  if (code === 'MULTIPLE_DOCS') return 'this "---" begins a second document, which would not be read; remove the line';
  const lineStart = text.lastIndexOf('\n', offset - 1) + 1;
  const [, cron] = /^.*\bcron: +([*@][^,}#\r\n]*(?:,\d[^,}#\r\n]*)*)/.exec(text.slice(lineStart)) ?? [];
  if (cron !== undefined) return `this cron expression must stand in quotes: '${cron.trim()}'`;
  if (text.startsWith('${', offset - 1))
    return `within { } or [ ], text with a variable must stand in quotes, as in 'Bearer \${TOKEN}'`;
  if (/^.*\u00a0/.test(text.slice(offset)))
    return 'this line has a no-break space (U+00A0); replace it by a plain space';
  return code === 'BLOCK_AS_IMPLICIT_KEY'
    ? `text that has ": " in it must stand in quotes, as in 'POST /{key} {"value": {value}}'`
    : message;
}

function toValue(document: Document.Parsed, file: string, text: string): unknown {
  try {
    return withTextAsTyped(document, text) ?? {};
  } catch (thrown) {
    throw new Misuse(file, `${file}: ${thrown instanceof Error ? thrown.message : String(thrown)}`);
  }
}

/** The text of a file that the user has named, with the flag `label` or as an argument. @throws Misuse */
export function readNamedFile(file: string, workingDirectory: string, label?: string): string {
  try {
    return readText(file, workingDirectory);
  } catch (thrown) {
    if (thrown instanceof Misuse) throw thrown;
    const { code } = thrown as NodeJS.ErrnoException;
    const why = { ENOENT: 'there is no such file', EACCES: 'no permission to read it', EISDIR: 'it is a directory' };
    const named = [label, file].filter((word) => word !== undefined).join(' ');
    throw new Misuse(label ?? file, `${named}: ${why[code as keyof typeof why] ?? String(thrown)}`);
  }
}

/** Where a value stands; for one that is missing, where it would. */
function offsetOf(
  document: Document.Parsed,
  { path, isKey }: { readonly path: Path; readonly isKey: boolean },
): number {
  const parent: unknown = path.length > 1 ? document.getIn(path.slice(0, -1), true) : document.contents;
  if (isKey && isMap(parent)) {
    const pair = parent.items.find(({ key }) => isScalar(key) && key.value === path.at(-1));
    return hasRange(pair?.key) ? pair.key.range[0] : 0;
  }
  const node: unknown = path.length > 0 ? document.getIn(path, true) : document.contents;
  if (hasRange(node)) return node.range[0];
  return path.length > 0 ? offsetOf(document, { path: path.slice(0, -1), isKey: false }) : 0;
}

const hasRange = (node: unknown): node is { readonly range: readonly [number, number, number] } =>
  typeof node === 'object' && node !== null && 'range' in node && Array.isArray(node.range);
