import type { RowDataPacket } from 'mysql2/promise';

/** Beyond so many events, a scan is quicker. */
const MOST_EVENTS = 5_000;
/** Only MariaDB tells the position that belongs to the snapshot of a transaction. */
const POSITION = `show status like 'Binlog\\_snapshot\\_%'`;
const COMMITS = `select count from information_schema.innodb_metrics where name = 'trx_rw_commits' and count > 0`;
const ofRows = /^(Gtid|Xid|Annotate_rows|Table_map|(Write|Update|Delete)_rows\w*)$/;

/**
 * Returns a function for the start of each snapshot. It names the InnoDB tables that have changed since the last one, as
 * `database.table` in lower case. Undefined: any table may have.
 */
export function followBinlog(query: (sql: string) => Promise<RowDataPacket[]>, literalOf: (text: string) => string) {
  let last: { readonly file: string; readonly position: number; readonly commits: number } | undefined;

  async function written(): Promise<ReadonlySet<string> | undefined> {
    const [file, position] = (await query(POSITION)).map(({ Value }) => Value);
    if (!file) return undefined;
    const [from, to] = [last, { file, position: Number(position), commits: Number((await query(COMMITS))[0]?.count) }];
    last = to;
    if (from === undefined || from.file !== file) return undefined;
    const listed = await query(`show binlog events in ${literalOf(file)} from ${from.position} limit ${MOST_EVENTS}`);
    const events = listed.filter(({ Pos }) => Pos < to.position);
    const ofType = (type: string) => events.filter(({ Event_type }) => Event_type === type);
    // A session can turn the log off for itself, and the engine then counts more commits.
    const isComplete = events.length < MOST_EVENTS && ofType('Xid').length === to.commits - from.commits;
    if (!isComplete || !events.every(({ Event_type }) => ofRows.test(Event_type))) return undefined;
    return new Set(ofType('Table_map').map(({ Info }) => Info.slice(Info.indexOf('(') + 1, -1).toLowerCase()));
  }

  // The account may lack the right to read the log.
  return () => written().catch(() => undefined);
}
