import { inPlainSession } from './definitions.ts';
import { OF_SERVER, quoted } from './tables.ts';

const countersAt = (url: URL): Promise<ReadonlyMap<string, string>> =>
  inPlainSession(url, async (query) => {
    // MySQL caches these values for a day. MariaDB skips such a comment.
    await query('set @fresh = 1 /*!80000 , information_schema_stats_expiry = 0 */');
    const rows = await query(`select table_schema as db, table_name as name, concat(auto_increment) as value
      from information_schema.tables where table_schema not in ${OF_SERVER} and auto_increment is not null`);
    return new Map(rows.map(({ db, name, value }) => [`${quoted(db)}.${quoted(name)}`, value]));
  });

/** Gives the function that puts each AUTO_INCREMENT back. */
export async function saveCounters(url: URL): Promise<() => Promise<void>> {
  const saved = await countersAt(url);
  return async () => {
    for (const [relation, now] of await countersAt(url)) {
      const value = saved.get(relation) ?? now;
      // A test's open transaction may lock the table, and its ids then only have a gap.
      if (value !== now)
        await inPlainSession(url, (query) => query(`alter table ${relation} auto_increment = ${value}`)).catch(
          () => [],
        );
    }
  };
}
