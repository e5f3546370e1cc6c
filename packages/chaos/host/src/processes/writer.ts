import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, sep } from 'node:path';
import { identityOf, stateOf } from './identity.ts';
import { openPathsOf } from './open-paths.ts';
import { processTable } from './process-tables/of-this-machine.ts';

/** USER_HZ, the unit of start times in /proc, on every architecture that Node.js supports. */
const TICKS_PER_SECOND = 100;
/** Some file systems round a file's time down by this much. */
const SLACK_MS = 2_000;

/**
 * Whether `pid` is still the run that wrote a file. The file may have only the pid, which a later process may have. The
 * writer is older than its file, and is Node.js with this tool as its program or with a file open beside that one.
 */
export function isWriterOf(path: string, pid: number): boolean {
  const identity = identityOf(pid);
  if (identity === null || stateOf(identity) === 'gone') return false;
  if (startedAtMs(identity.startTime) > statSync(path).mtimeMs + SLACK_MS) return false;
  if (!processTable.namesOf(pid).some((name) => /^(node|MainThread)/.test(name))) return false;
  if (!hasProc()) return true;
  const [, ...words] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
  const folder = realpathSync(dirname(path)) + sep;
  const script = words.find((word) => !word.startsWith('-')) ?? '';
  return script.includes('chaos') || (openPathsOf(pid) ?? []).some((open) => open.startsWith(folder));
}

const hasProc = (): boolean => existsSync('/proc/self/stat');

/** Linux counts ticks since the boot, and `ps` seconds since 1970. */
function startedAtMs(startTime: string): number {
  if (!hasProc()) return Number(startTime) * 1_000;
  const [, bootSeconds] = /^btime (\d+)/m.exec(readFileSync('/proc/stat', 'utf8')) ?? [];
  return (Number(bootSeconds) + Number(startTime) / TICKS_PER_SECOND) * 1_000;
}
