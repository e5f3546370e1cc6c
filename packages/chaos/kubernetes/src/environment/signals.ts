import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

type Spawn = (command: readonly string[]) => Promise<ChildProcessWithoutNullStreams>;

const HEARTBEAT_MS = 1_000;

/** In a shared process namespace, the cgroup of each process names its container. */
const members = `members() { grep -l "$1" /proc/[0-9]*/cgroup 2>/dev/null | cut -d/ -f3; }
pids=$(members "$1")
[ -n "$pids" ] || { echo 'the sidecar sees no process of the container' >&2; exit 1; }`;

const killScript = `${members}
kill -KILL $pids
echo sent`;

/**
 * Resumes the processes when its input ends, or after ten seconds without a heartbeat. It answers each heartbeat with their states.
 * The subshell survives a runtime that kills the command when its client disconnects.
 */
const pauseScript = `${members}
(
  trap '' HUP INT PIPE TERM
  kill -STOP $pids
  pids=$(members "$1")
  kill -STOP $pids
  while [ -n "$(timeout -s KILL 10 head -c 1)" ]; do
    echo $(for pid in $pids; do sed -n 's/^State:.\\(.\\).*/\\1/p' /proc/$pid/status 2>/dev/null; done)
  done
  kill -CONT $(members "$1")
  echo resumed
)
exit`;

const commandOf = (script: string, containerId: string) => ['sh', '-c', script, 'sh', containerId.replace(/^.*\//, '')];

/** Sends SIGKILL to every process of a container. */
export async function killContainer(spawn: Spawn, containerId: string): Promise<void> {
  const child = await spawn(commandOf(killScript, containerId));
  child.stdin.end();
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr)]);
  if (output.trim() !== 'sent') throw new Error(`SIGKILL was not sent: ${errors.split('\n')[0]}`);
}

export interface Pause {
  readonly containerId: string;
  /** Whether the kernel showed every process as stopped at the last heartbeat. */
  isStopped(): boolean;
  /** Resolves when the pause is over, with whether the sidecar has confirmed that. */
  readonly ended: Promise<boolean>;
  resume(): void;
}

/** Holds every process of a container with SIGSTOP. Resolves at the first report of their states. */
export async function pauseContainer(spawn: Spawn, containerId: string): Promise<Pause> {
  const child = await spawn(commandOf(pauseScript, containerId));
  const errors = text(child.stderr);
  const beat = (): void => void child.stdin.write('.');
  const heartbeat = setInterval(beat, HEARTBEAT_MS);
  let report = '';
  const lines = createInterface({ input: child.stdout }).on('line', (line) => {
    report = line;
  });
  const ended = new Promise<boolean>((resolve) => {
    child.once('close', () => {
      clearInterval(heartbeat);
      resolve(report === 'resumed');
      report = '';
    });
  });
  beat();
  const first = await Promise.race([new Promise<string>((resolve) => lines.once('line', resolve)), ended]);
  if (typeof first !== 'string') throw new Error(`SIGSTOP was not sent: ${(await errors).split('\n')[0]}`);
  return {
    containerId,
    ended,
    isStopped: () => /^[TZ ]+$/.test(report) && report.includes('T'),
    resume: () => void child.stdin.end(),
  };
}
