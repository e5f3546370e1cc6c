import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { LogLine } from '@qflow/core';
import { hostClock } from '@qflow/host';
import type { Kubectl } from './kubectl.ts';
import type { Replica } from './replicas.ts';

const MOST_LINES = 20_000;
const MOST_FOLLOWED = 10;
/** Also ends a kubectl that has outlived the framework. */
const FOLLOW_SECONDS = 120;

/** The output of the replicas' containers during one experiment. */
export function podLogs(kubectl: Kubectl) {
  const sinceTime = new Date().toISOString();
  const zeroMs = Date.now() - hostClock.nowNs() / 1e6;
  /** Timestamps in nanoseconds tell a line that was read twice from one that was written twice. */
  const lines = new Map<Replica, Set<string>>();
  const following = new Map<string | undefined, ChildProcess>();

  function add(replica: Replica, line: string): void {
    const known = lines.get(replica) ?? new Set();
    lines.set(replica, known.add(line.slice(0, 2_000)));
    if (known.size > MOST_LINES) known.delete(known.values().next().value!);
  }

  function wordsFor({ pod, workload }: Replica, more: Readonly<Record<string, string>>): readonly string[] {
    const query = { container: workload.container.name, timestamps: 'true', sinceTime, tailLines: `${MOST_LINES}` };
    return ['get', '--raw', kubectl.url(`pods/${pod?.metadata.name}/log`, { ...query, ...more })];
  }

  return {
    /** A log goes with its pod, so it is followed before a fault. */
    keep(replica: Replica): void {
      const id = replica.status?.containerID;
      if (id === undefined || following.has(id) || following.size >= MOST_FOLLOWED) return;
      const child = kubectl.spawn([...wordsFor(replica, { follow: 'true' }), `--request-timeout=${FOLLOW_SECONDS}s`]);
      following.set(
        id,
        child.once('close', () => following.delete(id)),
      );
      createInterface({ input: child.stdout }).on('line', (line) => add(replica, line));
    },

    async read(replica: Replica): Promise<readonly LogLine[]> {
      const containers = replica.pod === undefined ? [] : replica.status?.restartCount ? ['true', 'false'] : ['false'];
      for (const previous of containers) {
        const output = await kubectl.run(wordsFor(replica, { previous })).catch(() => '');
        for (const line of output.split('\n')) add(replica, line);
      }
      return [...(lines.get(replica) ?? [])]
        .flatMap((line) => {
          const [, time, text = ''] = /^(\d{4}-\S+) (.*)$/s.exec(line) ?? [];
          return time === undefined ? [] : [{ timeNs: Math.round((Date.parse(time) - zeroMs) * 1e6), text }];
        })
        .sort((one, other) => one.timeNs - other.timeNs);
    },

    async close(): Promise<void> {
      for (const child of following.values()) child.kill();
    },
  };
}
