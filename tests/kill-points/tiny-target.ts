import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogRecord, MessageProbes, MessageRule, PreparedTarget, Target } from '@qflow/core';
import { qflowExtension } from '@qflow/plugin';
import { stateOfLetter } from '../../packages/chaos/host/src/processes/identity.ts';
import { procFiles } from '../../packages/chaos/host/src/processes/process-tables/proc-files.ts';
import { readHarmFile } from '../../packages/chaos/host/src/undo/harm-file.ts';

const sound = 'record 1\nrecord 2\nrecord 3\n';

/** A node in a few lines of shell: makes its log, refuses a damaged one, has its blocks again, says its pid, and then only lives. */
const script = `
[ -s "$1" ] || printf 'record 1\\nrecord 2\\nrecord 3\\n' > "$1"
[ "$(sed -n 2p "$1")" = 'record 2' ] || exit 3
for block in a b c d; do printf "$block" > "$2/$block"; done
echo "listening $$"
exec sleep 600`;

/** They do as they are told, and bother nobody: what the first node would say of them is said for it. */
const strangers = `
read -r up _ < /proc/uptime
echo "{\\"time\\":\${up%.*}\${up#*.}0000000,\\"event\\":\\"strangers-refused\\",\\"value\\":{\\"connections\\":1}}" >> "$1"
exec cat`;

/**
 * A target whose nodes start in a few milliseconds and survive everything but a signal, so that hundreds of runs fit a
 * minute. They speak no protocol: whether one answers is read from the kernel.
 */
export function tinyTarget(): Target {
  return {
    name: 'tiny',
    version: '0',
    workloads: [],
    tolerance: (size) => Math.floor((size - 1) / 3),
    extension: qflowExtension,
    prepare: async ({ size, directory = '' }) => {
      writeWhereThereIsSpace(directory, size);
      return prepare(directory);
    },
  };
}

function prepare(directory: string): PreparedTarget {
  return {
    command(self) {
      const dataDirectory = join(directory, `node-${self}`, 'data');
      mkdirSync(dataDirectory, { recursive: true });
      const logFile = join(dataDirectory, 'log');
      const eventsFile = join(directory, `node-${self}`, 'events.jsonl');
      writeFileSync(logFile, sound);
      const blockDirectory = join(dataDirectory, 'blocks');
      mkdirSync(blockDirectory, { recursive: true });
      writeFileSync(eventsFile, '');
      return {
        executable: '/bin/sh',
        arguments: ['-c', script, 'tiny-node', logFile, blockDirectory],
        environment: {},
        dataDirectory,
        logFile,
        eventsFile,
        listens(line) {
          const [, pid] = /^listening (\d+)$/.exec(line) ?? [];
          return pid === undefined ? null : { link: { host: '127.0.0.1', port: 9 }, endpoint: endpointOf(pid) };
        },
        harmFile: harmFileOf(directory, self),
        syncsFile: syncsFileOf(directory, self),
        logRecords: lines,
      };
    },
    observe: async (node, endpoint) => {
      const { aheadMs = 0 } = levelOf(directory, node.index, 'clocks.skew') as { readonly aheadMs?: number };
      const clock = { calendarMs: Date.now() + aheadMs, monotonicMs: performance.now() };
      return { node, answered: isRunning(pidOf(endpoint)), clock };
    },
    harmOf: tinyHarm(directory),
    helpers: {
      strangers: {
        executable: '/bin/sh',
        arguments: ['-c', strangers, 'tiny-strangers', join(directory, 'node-0', 'events.jsonl')],
        environment: {},
      },
    },
    messages: tinyMessages(directory),
  };
}

/** Nobody listens there, so that whoever is new is turned away. */
const endpointOf = (pid: string): string => `http://127.0.0.1:9/${pid}`;
const pidOf = (endpoint: string): string => endpoint.slice(endpoint.lastIndexOf('/') + 1);

const harmFileOf = (directory: string, index: number): string => join(directory, `node-${index}`, 'harm.json');
const syncsFileOf = (directory: string, index: number): string => join(directory, `node-${index}`, 'syncs.jsonl');
const levelOf = (directory: string, index: number, harm: string): unknown =>
  readHarmFile(harmFileOf(directory, index))[harm]?.level ?? {};

/** A tiny node writes nothing: while the disk of one is full, what the others would write is written for them. */
function writeWhereThereIsSpace(directory: string, size: number): void {
  const nodes = Array.from({ length: size }, (_, index) => index);
  const isFull = (index: number): boolean => 'disks.fill' in readHarmFile(harmFileOf(directory, index));
  setInterval(() => {
    for (const index of nodes.some(isFull) ? nodes.filter((one) => !isFull(one)) : []) {
      appendFileSync(join(directory, `node-${index}`, 'data', 'log'), 'record\n');
    }
  }, 10).unref();
}

/** A tiny node reads no file: what one would do that has read of harm is done for it, once. */
function tinyHarm(directory: string): NonNullable<PreparedTarget['harmOf']> {
  const done = new Set<number>();
  const actions: Readonly<Record<string, (index: number, endpoint: string, level: never) => void>> = {
    // The event that it is armed for comes at once.
    'trace.arm': (_, endpoint) => process.kill(Number(pidOf(endpoint)), 'SIGSTOP'),
    'disks.slow'(index, _, { syncMs }: { readonly syncMs: number }) {
      setTimeout(() => {
        const start = process.hrtime.bigint();
        const line = `{"start":${start},"end":${start + BigInt(syncMs) * 1_000_000n}}\n`;
        appendFileSync(syncsFileOf(directory, index), line + line);
      }, 10);
    },
    'byzantine.lie'(index) {
      const other = index === 0 ? 1 : 0;
      const refused = { time: Number(process.hrtime.bigint()), event: 'bad-message', value: { from: index } };
      appendFileSync(join(directory, `node-${other}`, 'events.jsonl'), `${JSON.stringify(refused)}\n`);
    },
  };
  return async (index, endpoint) => {
    const harm = Object.entries(readHarmFile(harmFileOf(directory, index)));
    for (const [name, { id, level }] of harm.filter(([, one]) => !done.has(one.id))) {
      done.add(id);
      actions[name]?.(index, endpoint, level as never);
    }
    const count = ({ id, to }: MessageRule) => ({ id, to, bytes: 1, effects: 1, heldBytes: 0 });
    return Object.fromEntries(
      harm.map(([name, { id, level }]) => [
        name,
        { id, account: name === 'links' ? (level as unknown as readonly MessageRule[]).map(count) : null },
      ]),
    );
  };
}

/** Messages through the ports of tiny nodes: half of those get lost that any rule is about. */
function tinyMessages(directory: string): MessageProbes {
  const probes = new Map<number, Map<number, number>>();
  return {
    async probe(index, _, { probe, to, count }) {
      const came = probes.get(probe) ?? new Map<number, number>();
      probes.set(probe, came);
      const rules = Object.values(levelOf(directory, index, 'links') as readonly MessageRule[]);
      for (const peer of to) {
        came.set(index * 64 + peer, rules.some((rule) => rule.to === peer) ? count >> 1 : count);
      }
    },
    probed: async (index, _, probe) =>
      [...(probes.get(probe) ?? [])]
        .filter(([way]) => way % 64 === index)
        .map(([way, count]) => ({ from: way >> 6, delaysMs: Array(count).fill(1), doubled: 0, overtaken: 0 })),
  };
}

const isRunning = (pid: string): boolean => stateOfLetter(procFiles.view(Number(pid))?.letter ?? 'X') === 'running';

function lines(log: Uint8Array): readonly LogRecord[] {
  const found: LogRecord[] = [];
  for (let start = 0, end = 0; ; start = end) {
    end = log.indexOf(0x0a, start) + 1;
    if (end === 0) {
      return found;
    }
    found.push({ start, end });
  }
}
