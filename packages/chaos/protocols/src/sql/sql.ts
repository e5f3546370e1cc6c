import { cachedBySql } from './cache.ts';
import { tokensOf } from './tokens.ts';

/** The statements of a text. Each is its words in capitals, joined by spaces, without comments and the content of literals. */
export const statementsOf = cachedBySql((sql): readonly string[] =>
  tokensOf(sql, 'postgres').map((tokens) =>
    tokens
      .map(({ type, text }) => {
        if (type === 'name') return text.replace(/\W/g, '_');
        return type === 'value' && !/^\d/.test(text) ? "'" : text.toUpperCase();
      })
      .join(' '),
  ),
);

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
