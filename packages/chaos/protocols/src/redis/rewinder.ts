import type { OpenRewinder } from '../state/rewinder.ts';
import type { Command, Reply } from './client.ts';
import { checked, openKeyspace } from './keyspace.ts';
import { pairsOf } from './rows.ts';

/** Two readings of one expiry differ by their delays. */
const JITTER_MS = 250;
/** The parts of INFO of which one changes with every write. */
const counters =
  /^(rdb_changes_since_last_save|rdb_last_save_time|rdb_saves|expired_(keys|subkeys|fields)|evicted_keys|db\d+):[^,\r]*/gm;

/** A DUMP, or the fields and values of a hash. The DUMP of a hash would bring the old expiries of its fields back. */
type Content = string | readonly string[];

/** A row has the calendar times at which a key and then its fields expire, each 0 for never, and after a space its content. */
const rowOf = (expiriesMs: readonly number[], content: Content): string =>
  `${expiriesMs} ${typeof content === 'string' ? `$${content}` : JSON.stringify(content)}`;

const expiriesIn = (row = ''): readonly number[] => row.slice(0, row.indexOf(' ')).split(',').map(Number);

function contentIn(row: string): Content {
  const text = row.slice(row.indexOf(' ') + 1);
  return text.startsWith('$') ? text.slice(1) : JSON.parse(text);
}

/** Gives the key and its fields the time that they had left at `takenAtMs`. */
function commandsFor(key: string, row: string | undefined, takenAtMs: number): readonly Command[] {
  if (row === undefined) return [['DEL', key]];
  const [ttlMs, ...fieldTtlsMs] = expiriesIn(row).map((atMs) => atMs && Math.max(1, atMs - takenAtMs));
  const content = contentIn(row);
  if (typeof content === 'string') return [['RESTORE', key, String(ttlMs), content, 'REPLACE']];
  const ofFields = pairsOf(content).flatMap(([field], at) =>
    fieldTtlsMs[at] ? [['HPEXPIRE', key, String(fieldTtlsMs[at]), 'FIELDS', '1', field]] : [],
  );
  return [['DEL', key], ['HSET', key, ...content], ...ofFields, ...(ttlMs ? [['PEXPIRE', key, String(ttlMs)]] : [])];
}

/** Each database is a table, and each key a row. */
export const rewindRedis: OpenRewinder = async (url, mirror) => {
  const { send, indexes, keysOf, close } = await openKeyspace(
    { url, isOwn: true, isIgnored: () => false },
    (key, type) => [type === 'hash' ? 'HGETALL' : 'DUMP', key],
  );
  let lastStamp: string | undefined;
  return {
    async refresh() {
      const info = checked<string>((await send([['INFO']]))[0]);
      const stamp = info.match(counters)?.join();
      if (stamp === lastStamp && info.includes('rdb_changes_since_last_save')) return;
      for (const index of new Set([...(await indexes()), ...mirror.tables])) {
        const keys = await keysOf(index);
        for (const [key, { ttlMs, fieldTtlsMs, content }] of keys) {
          const knownMs = expiriesIn(mirror.rowsOf(index).get(key));
          const ttlsMs = fieldTtlsMs.some((leftMs) => leftMs >= 0) ? [ttlMs, ...fieldTtlsMs] : [ttlMs];
          const expiriesMs = ttlsMs.map((leftMs, at) => {
            const atMs = leftMs < 0 ? 0 : Date.now() + leftMs;
            return Math.abs(knownMs[at]! - atMs) < JITTER_MS ? knownMs[at]! : atMs;
          });
          mirror.set(index, key, rowOf(expiriesMs, content as Content));
        }
        mirror.removeWhere(index, (key) => !keys.has(key));
      }
      lastStamp = stamp;
    },

    async restore(changes, takenAtMs) {
      if (changes.length === 0) return;
      const commands = changes.flatMap(({ table, key, after }) => [
        ['SELECT', table],
        ...commandsFor(key, after, takenAtMs),
      ]);
      const queued = await send([['MULTI'], ...commands, ['SELECT', '0'], ['EXEC']]);
      for (const reply of queued.map(checked<Reply[]>).at(-1)!) checked(reply);
    },
    close,
  };
};
