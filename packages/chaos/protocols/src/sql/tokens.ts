export interface Token {
  /** `name` is a quoted identifier. `value` is a literal or a parameter. */
  readonly type: 'word' | 'name' | 'value' | 'sign';
  readonly text: string;
  readonly index: number;
}

/** `mysql-verbatim` is MySQL under NO_BACKSLASH_ESCAPES. */
export type Dialect = 'postgres' | 'mysql' | 'mysql-verbatim';

// A literal without its end reaches to the end of the text.
const plain = (quote: string) => `(?:${quote}[^${quote}]*${quote}?)+`;
const escaped = (quote: string) => String.raw`(?:${quote}[^${quote}\\]*(?:\\.[^${quote}\\]*)*${quote}?)+`;
/** Its tag is the third group of the lexer. Named groups would cost an object for each token. */
const dollarQuoted = String.raw`(\$(?:[a-z_\x80-\xff][\w\x80-\xff]*)?\$).*?(?:\3|$)`;
const number = /(?:0x[\da-f]+|0b[01]+|(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?)(?!\w)/.source;
const word = /@{0,2}[\w\x80-\xff][\w$\x80-\xff]*/.source;
const sign = /::|:=|<=>|[<>!]=|<>|=>|[-#]>>?|\|\||&&|@>|<@|@@|\S/.source;

const lexer = (comment: string, name: string, value: string) =>
  new RegExp(`(${comment}|/\\*)|(${name})|(?:${value}|${number})|(${word})|(${sign})`, 'gis');
const mysql = (quoted: typeof plain) =>
  lexer('(?:#|--(?=\\s|$))[^\\n]*', plain('`'), `(?:[nxb]|_\\w+ ?)?${quoted("'")}|${quoted('"')}|\\?`);

const lexers: Record<Dialect, RegExp> = {
  postgres: lexer('--[^\\n\\r]*', plain('"'), `e${escaped("'")}|(?:[nxb]|u&)?${plain("'")}|${dollarQuoted}|\\$\\d+`),
  mysql: mysql(escaped),
  'mysql-verbatim': mysql(plain),
};

/** The tokens of each statement of a text, without comments. @param onComment takes the text of each block comment */
export function tokensOf(sql: string, dialect: Dialect, onComment?: (text: string) => void): Token[][] {
  const token = lexers[dialect];
  const statements: Token[][] = [[]];
  let isInBody = false;
  token.lastIndex = 0;
  for (let found = token.exec(sql); found !== null; found = token.exec(sql)) {
    const { 0: text, 1: comment, 2: name, index } = found;
    const tokens = statements.at(-1)!;
    if (text === '/*') {
      token.lastIndex = endOfComment(sql, token.lastIndex, dialect === 'postgres');
      onComment?.(sql.slice(index + 2, token.lastIndex - 2));
    } else if (text === ';' && !isInBody) statements.push([]);
    else if (comment === undefined) {
      tokens.push({ type: name ? 'name' : found.at(-2) ? 'word' : found.at(-1) ? 'sign' : 'value', text, index });
      isInBody ||= /^(begin|atomic)$/i.test(text) && startsRoutine(tokens);
    }
  }
  return statements.filter((tokens) => tokens.length > 0);
}

/** The body of a routine has semicolons of its own, and counts as the rest of the text. */
function startsRoutine(tokens: readonly Token[]): boolean {
  const start = tokens.slice(0, 10).map(({ text }) => text);
  return /^(create (?!table)(.* )?(function|procedure|trigger|event) |begin not atomic)/i.test(start.join(' '));
}

function endOfComment(sql: string, start: number, nests: boolean): number {
  let depth = 1;
  for (const { 0: mark, index } of sql.slice(start).matchAll(nests ? /\/\*|\*\//g : /\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return start + index + 2;
  }
  return sql.length;
}
