import type { OpenRewinder } from '../state/rewinder.ts';
import type { Command, Reply } from './client.ts';
import { checked, openKeyspace } from './keyspace.ts';

/** Two readings of one expiry differ by their delays. */
const JITTER_MS = 250;
/** The parts of INFO of which one changes with every write. */
const counters =
  /^(rdb_changes_since_last_save|rdb_last_save_time|rdb_saves|expired_keys|evicted_keys|db\d+):[^,\r]*/gm;

/** Each database is a table. A row is the calendar time at which a key expires, or 0, and then its DUMP. */
export const rewindRedis: OpenRewinder = async (url, mirror) => {
  const { send, indexes, keysOf, close } = await openKeyspace({ url, isOwn: true, isIgnored: () => false }, (key) => [
    'DUMP',
    key,
  ]);
  let lastStamp: string | undefined;
  return {
    async refresh() {
      const info = checked<string>((await send([['INFO']]))[0]);
      const stamp = info.match(counters)?.join();
      if (stamp === lastStamp && info.includes('rdb_changes_since_last_save')) return;
      for (const index of new Set([...(await indexes()), ...mirror.tables])) {
        const keys = await keysOf(index);
        for (const [key, { ttlMs, content }] of keys) {
          const expiresAtMs = ttlMs < 0 ? 0 : Date.now() + ttlMs;
          const knownMs = Number.parseInt(mirror.rowsOf(index).get(key) ?? '', 10);
          mirror.set(index, key, `${Math.abs(knownMs - expiresAtMs) < JITTER_MS ? knownMs : expiresAtMs} ${content}`);
        }
        mirror.removeWhere(index, (key) => !keys.has(key));
      }
      lastStamp = stamp;
    },

    async restore(changes, takenAtMs) {
      if (changes.length === 0) return;
      const commandFor = (key: string, row: string | undefined): Command => {
        if (row === undefined) return ['DEL', key];
        const expiresAtMs = Number.parseInt(row, 10);
        const ttlMs = expiresAtMs && Math.max(1, expiresAtMs - takenAtMs);
        return ['RESTORE', key, String(ttlMs), row.slice(row.indexOf(' ') + 1), 'REPLACE'];
      };
      const commands = changes.flatMap(({ table, key, after }) => [['SELECT', table], commandFor(key, after)]);
      const queued = await send([['MULTI'], ...commands, ['SELECT', '0'], ['EXEC']]);
      for (const reply of queued.map(checked<Reply[]>).at(-1)!) checked(reply);
    },
    close,
  };
};
