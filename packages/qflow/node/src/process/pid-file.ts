import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Claim } from './claim.ts';

/**
 * Puts the number of this process into the directory, unless that of another living one is there: people look at it.
 * A lock whose process is gone counts for nothing. In another container a
 * number is another process's, or nobody's: `holder-socket.ts` knows better.
 */
export function takePidFile(directory: string): Claim {
  const path = join(directory, 'node.lock');
  const own = `${process.pid} ${startOf(process.pid)}`;
  for (;;) {
    try {
      writeFileSync(path, own, { flag: 'wx', mode: 0o600 });
      return { holder: undefined, release: () => rmSync(path, { force: true }) };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
        throw error;
      }
    }
    const [pid, ...start] = contentOf(path).split(' ');
    if (pid !== String(process.pid) && start.length > 0 && startOf(Number(pid)) === start.join(' ')) {
      return { holder: `process ${pid}`, release() {} };
    }
    rmSync(path, { force: true });
  }
}

function contentOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** What tells a process from a later one of the same number, as far as the system says; "gone" when there is none. */
function startOf(pid: number): string {
  try {
    const afterName = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').pop()!.split(' ');
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    // A dead process that nobody has reaped yet holds nothing. Field 22 is the time of its start (proc(5)).
    return afterName[0] === 'Z' ? 'gone' : `${boot} ${afterName[19]}`;
  } catch {
    return isAlive(pid) ? 'alive' : 'gone';
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
