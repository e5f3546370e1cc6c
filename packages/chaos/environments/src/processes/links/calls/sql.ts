/** The lexical structure of PostgreSQL. A literal without its end reaches to the end of the text. */
const token =
  /--[^\n\r]*|\/\*|[eE]'(?:[^'\\]|\\.|'')*'?|'[^']*'?|(?:"[^"]*"?)+|(\$(?:[A-Za-z_\x80-\xff][\w\x80-\xff]*)?\$).*?(?:\1|$)|[\w\x80-\xff][\w$\x80-\xff]*|\S/gs;

/** The statements of a text. Each is its words in capitals, joined by spaces, without comments and the content of literals. */
export function statementsOf(sql: string): string[] {
  const statements: string[][] = [[]];
  token.lastIndex = 0;
  for (let found = token.exec(sql); found !== null; found = token.exec(sql)) {
    const [text, dollarQuote] = found;
    if (text === '/*') token.lastIndex = endOfComment(sql, token.lastIndex);
    else if (text === ';') statements.push([]);
    else if (text.startsWith('"')) statements.at(-1)!.push(text.replace(/\W/g, '_'));
    else if (dollarQuote !== undefined || /^[eE]?'/.test(text)) statements.at(-1)!.push("'");
    else if (!text.startsWith('--')) statements.at(-1)!.push(text.toUpperCase());
  }
  return statements.filter((words) => words.length > 0).map((words) => words.join(' '));
}

/** Block comments nest. */
function endOfComment(sql: string, start: number): number {
  let depth = 1;
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return start + index + 2;
  }
  return sql.length;
}

/** INTO is reserved, and covers INSERT, MERGE and SELECT INTO. UPDATE and DELETE are also names of columns. */
const writing =
  /(?<!\.|\bAS) INTO |(^|[()] )(DELETE FROM |UPDATE (\S+ ){1,7}SET )|^(CREATE|REFRESH) |^COPY [^()]*(\([^()]*\) )?FROM |\b(NEXTVAL|SETVAL|PG_NOTIFY) \(/;

/**
 * Whether one of `statementsOf` changes data. The text does not show the writes of a function that it calls.
 * @param prepared the verdicts on the connection's PREPARE statements, by name
 */
export function writes(statement: string, prepared: ReadonlyMap<string, boolean>): boolean {
  const [prefix, options = ''] =
    /^EXPLAIN (\( (?!SELECT|WITH)[^)]*\) |(?:ANALY[SZ]E |VERBOSE )*)/.exec(statement) ?? [];
  if (prefix !== undefined) {
    return /ANALY[SZ]E (?!FALSE|OFF|0)/.test(options) && writes(statement.slice(prefix.length), prepared);
  }
  const [verb, name = ''] = statement.split(' ', 2);
  if (verb === 'EXECUTE') return prepared.get(name) ?? false;
  return verb !== 'PREPARE' && writing.test(statement);
}
