import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Fault } from 'qflow-chaos';

const lock = join(import.meta.dirname, 'backup.lock');

/** Leaves the lock file of a backup that has crashed. The file outlives every process, so its undo is a command. */
export const staleLock = (): Fault => ({
  name: 'stale-lock',
  wording: { nodes: 'locked out' },
  data: { kind: 'stale-lock' },
  needs: [],
  nodes: 'all',
  describe: () => 'leave a stale backup.lock',

  async inject(_cluster, _victims, healing) {
    if (existsSync(lock)) throw new Error('a real backup holds the lock');
    // The undo comes first. From here on, a watchdog runs it if the tool dies.
    await healing.register({
      undo: 'command',
      fault: 'stale-lock',
      run: { executable: 'rm', arguments: ['-f', lock] },
      verify: { executable: 'test', arguments: ['-e', lock] },
    });
    writeFileSync(lock, '');
    return lock;
  },

  prove: async () =>
    existsSync(lock) ? { proved: true, evidence: lock } : { proved: false, reason: 'there is no lock' },
  proveHealed: async () =>
    existsSync(lock) ? { proved: false, reason: 'the lock is still there' } : { proved: true, evidence: lock },
});
