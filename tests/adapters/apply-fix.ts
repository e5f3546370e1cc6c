// Applies printed fixes to the projects of `terms.long.test.ts`, as a reader would who knows the library and adds nothing.
// The comments of those projects give only what a term leaves to the user:
//
//     lock after: TEXT     the term of a lock follows this text of the line
//     lock where: TEXT     the condition of a query of its own
//     index of TABLE       the place of an index
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FixChange } from '@qflow/core';

/** An edit may put several lines into one item, so that the numbers of the others stay. */
type Lines = string[];

const indentOf = (line: string): string => /^ */.exec(line)![0];
const sql = (text: string): string => `db.execute(${JSON.stringify(text)})`;

function insertBefore(lines: Lines, line: number, text: string): void {
  lines[line - 1] = `${indentOf(lines[line - 1]!)}${text}\n${lines[line - 1]}`;
}

function lock(lines: Lines, { file, line = 0, form, code, library }: FixChange): void {
  const [, how, given = ''] = / lock (after|where): (.*)/.exec(lines[line - 1]!) ?? [];
  if (how !== (form === 'own query' ? 'where' : 'after')) throw new Error(`${file}:${line} takes no ${code}`);
  if (how === 'where') {
    const query = code.replace('…', () => given);
    // SQLAlchemy forgets a row that no variable holds.
    const held = library === 'sqlalchemy' ? `locked = ${query}` : query;
    insertBefore(lines, line, library === 'sql' ? sql(query) : held);
    return;
  }
  const joint = library === 'sql' ? ' ' : code.startsWith('.') ? '' : /^\w+\(/.test(code) ? '.' : ', ';
  lines[line - 1] = lines[line - 1]!.replace(given, () => given + joint + code);
}

function transaction(lines: Lines, { line = 0, until, commits = [], form, code, library }: FixChange): void {
  const last = until!.line!;
  const indent = indentOf(lines[line - 1]!);
  const edit = (change: (text: string) => string) => {
    for (let at = line - 1; at < last; at++) lines[at] = change(lines[at]!);
  };
  function wrap(before: string, after = ''): void {
    lines[line - 1] = `${indent}${before}\n${lines[line - 1]}`;
    lines[last - 1] += `\n${indent}${after}`;
  }
  if (form === 'flush') {
    for (const commit of commits) lines[commit.line! - 1] = indentOf(lines[commit.line! - 1]!) + code;
  } else if (library === 'sql') {
    wrap(sql('BEGIN'), sql('COMMIT'));
  } else if (library === 'django') {
    edit((text) => text.replace(/^/gm, '    ').replace(/await (.*\.)a(get|save)\(/, '$1$2('));
    if (form === 'coroutine') wrap('def work():', code.replace('…', 'work'));
    else wrap(`with ${code}:`);
  } else {
    const [head, tail] = code.split('…');
    edit((text) => text.replace(/\bdb\b/g, /\((\w+)\) =>/.exec(code)![1]!));
    wrap(`await ${head}{`, `}${tail};`);
  }
}

function index(lines: Lines, { table, code, library }: FixChange): void {
  const at = lines.findIndex((line) => line.endsWith(` index of ${table}`));
  if (at < 0) return;
  const isItem = /^(models\.|Unique|unique\(|uniques:|indexes:)/.test(code);
  const statement = library === 'sql' ? sql(code) : library === 'mongodb-driver' ? `await ${code}` : code;
  lines[at] = indentOf(lines[at]!) + (isItem ? `${code},` : statement);
}

/** @param files a pattern for those that may take an index */
export function applyFixes(folder: string, changes: readonly FixChange[], files: string): void {
  const isLevel = ({ form }: FixChange): boolean => form === 'first statement';
  for (const file of globSync(files, { cwd: folder })) {
    const lines = readFileSync(join(folder, file), 'utf8').split('\n');
    const own = changes.filter((one) => one.file === file && one.kind !== 'unique-index');
    for (const one of own.filter(({ kind }) => kind === 'lock')) lock(lines, one);
    for (const { line, code, library } of own.filter(isLevel))
      insertBefore(lines, line!, library === 'sql' ? sql(code) : code);
    for (const one of own.filter((one) => one.kind !== 'lock' && !isLevel(one))) transaction(lines, one);
    for (const one of changes.filter(({ kind }) => kind === 'unique-index')) index(lines, one);
    writeFileSync(join(folder, file), lines.join('\n'));
  }
}
