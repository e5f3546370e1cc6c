import { type Dialect, type Token, tokensOf } from './tokens.ts';

const afterTable = /^(left|right|full|inner|cross|natural|join|where|group|order|limit|offset|fetch|window)$/i;

/**
 * The SELECT with FOR UPDATE. PostgreSQL cannot lock the nullable side of an outer join, so there a join locks only its first table:
 * `select … from orders o left join lines l on …` gets `for update of o`.
 */
export function withRowLock(sql: string, dialect: Dialect): string {
  const [tokens = []] = tokensOf(sql, dialect);
  const last = tokens.at(-1);
  if (last === undefined) return sql;
  const end = last.index + last.text.length;
  const outer = outerTokensOf(tokens);
  const hasJoin = dialect === 'postgres' && outer.some((token) => isWord(token, /^join$/i));
  return `${sql.slice(0, end)} for update${hasJoin ? ` of ${firstTableIn(outer)}` : ''}${sql.slice(end)}`;
}

const isWord = ({ type, text }: Token, pattern: RegExp): boolean => type === 'word' && pattern.test(text);

/** Without anything in brackets. */
function outerTokensOf(tokens: readonly Token[]): readonly Token[] {
  let depth = 0;
  return tokens.filter(({ text }) => {
    if (text === '(') depth += 1;
    const isOuter = depth === 0;
    if (text === ')') depth -= 1;
    return isOuter;
  });
}

/** Its alias, or its name without the schema. */
function firstTableIn(tokens: readonly Token[]): string | undefined {
  const rest = tokens.slice(tokens.findIndex((token) => isWord(token, /^from$/i)) + 1);
  return rest[rest.findIndex((token) => token.text === ',' || isWord(token, afterTable)) - 1]?.text;
}
