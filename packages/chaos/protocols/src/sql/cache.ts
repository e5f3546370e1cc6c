import { MAX_TEXT } from '../wire/framer.ts';

const MAX_CHARACTERS = 2 * 1024 * 1024;

/** Callers repeat a few texts, and analysing one takes longer than its query. Texts that differ only in values share a result. */
export function cachedBySql<Result>(analyse: (sql: string) => Result): (sql: string) => Result {
  const known = new Map<string, Result>();
  let characters = 0;
  return (sql) => {
    if (sql.length > MAX_TEXT) return analyse(sql);
    const key = keyOf(sql);
    const found = known.get(key);
    if (found !== undefined) return found;
    characters += sql.length + 100;
    if (characters > MAX_CHARACTERS) {
      known.clear();
      characters = 0;
    }
    const result = analyse(sql);
    known.set(key, result);
    return result;
  };
}

/** Values are left out only of a single query in which no escape, comment or dollar quote can hide a quote. */
function keyOf(sql: string): string {
  if (!/^\s*(select|insert|update|delete|with)\b/i.test(sql) || sql.includes('\\')) return sql;
  const key = sql.replace(/("[^"]*"|`[^`]*`)|'[^']*'|(?<=[ (,=])\d+(?![\w.])/g, '$1\0');
  return /#|--|\/\*|\$\D|;\s*\S/.test(key) ? sql : key;
}
