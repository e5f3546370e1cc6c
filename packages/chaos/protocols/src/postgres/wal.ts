import type { Client } from 'pg';

const PAGE_BYTES = 8_192;
const PAGE_HEADER_BYTES = 24;
/** Beyond so many bytes, a scan is quicker. */
const MOST_BYTES = 2 ** 21;

const IS_READABLE = `select current_setting('is_superuser')::bool and not pg_is_in_recovery() as "isReadable"`;
/** A writer keeps the lock on its own id until others can see its rows. */
const POSITION = `select pg_current_wal_insert_lsn() - '0/0' as position;
  select from pg_locks where locktype = 'transactionid'`;
/** The pages from that of $1 on. The first page of a file has a longer header, and is not read. */
const PAGES = `select size, pg_read_binary_file('pg_wal/' || file_name, file_offset, size, true) as pages,
    (select oid from pg_database where datname = current_database()) as database
  from pg_walfile_name_offset($1), pg_current_wal_insert_lsn() as inserted, int8(inserted - $1::pg_lsn) as size
  where file_offset > 0 and size <= ${MOST_BYTES} and inserted <= pg_current_wal_lsn()`;

const lsnOf = (position: number): string =>
  `${Math.floor(position / 2 ** 32).toString(16)}/${(position % 2 ** 32).toString(16)}`;

/**
 * Each change of a logged table leaves a record with the ids of its database and its file, side by side. So a search for these
 * bytes needs no decoder, no slot and no setting. A match by chance only costs a scan.
 */
export function followWal() {
  let isReadable: boolean | undefined;
  return {
    /** A position before which every later snapshot sees all commits. Undefined while a transaction writes. */
    async settledPosition(client: Client): Promise<number | undefined> {
      isReadable ??= (await client.query(IS_READABLE)).rows[0].isReadable;
      if (!isReadable) return undefined;
      const [now, writers] = [await client.query(POSITION)].flat();
      return writers!.rows.length === 0 ? Number(now!.rows[0].position) : undefined;
    },

    /** The files among these that surely have no change since that position. */
    async unchangedSince(client: Client, position: number, files: readonly number[]): Promise<readonly number[]> {
      const start = position - (position % PAGE_BYTES);
      const [{ size, pages, database } = {}] = (await client.query(PAGES, [lsnOf(start)])).rows;
      if (pages?.length !== Number(size)) return [];
      const contents: Buffer[] = [];
      for (let at = 0; at < pages.length; at += PAGE_BYTES) {
        // Each page has its own position. Another value means a recycled file, or another format.
        if (Number(pages.readBigUInt64LE(at + 8)) !== start + at) return [];
        contents.push(pages.subarray(Math.max(at + PAGE_HEADER_BYTES, position - start), at + PAGE_BYTES));
      }
      const records = Buffer.concat(contents);
      return files.filter((file) => {
        const ids = Buffer.alloc(8);
        ids.writeUInt32LE(file, ids.writeUInt32LE(database));
        return !records.includes(ids);
      });
    },
  };
}
