import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { tried } from '../../child/unless.ts';
import type { KernelView, ProcessTable } from '../process-table.ts';

/** Linux: files of the kernel, some 20 µs each. */
export const procFiles: ProcessTable = {
  view: viewOf,
  all: () => pids().flatMap((pid) => viewOf(pid) ?? []),
  pids: () => pids(),
  // Node.js 24 calls itself "MainThread".
  namesOf: (pid) => [contents(`${pid}/comm`)?.trimEnd(), fileRunBy(pid)].filter((name) => name !== undefined),
  commandLineOf: (pid) => contents(`${pid}/cmdline`)?.replaceAll('\0', ' ').trimEnd() ?? '',
  variableOf,
  allWith: (variable) =>
    pids().flatMap((pid) => {
      const value = variableOf(pid, variable);
      return value === undefined ? [] : [{ pid, value }];
    }),
  bootId: () => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim(),
};

const pids = (): readonly number[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number);

function viewOf(pid: number): KernelView | null {
  return parseStat(contents(`${pid}/stat`) ?? '');
}

function variableOf(pid: number, variable: string): string | undefined {
  const start = `${variable}=`;
  const all = variablesOf(pid);
  // Most have none, and need not be taken apart.
  return all?.includes(start)
    ? all
        .split('\0')
        .find((one) => one.startsWith(start))
        ?.slice(start.length)
    : undefined;
}

/** An `exec` that waits for a disk which hangs is not waited for any longer. */
const loadsWithinMs = 1_000;
const neverChanged = new Int32Array(new SharedArrayBuffer(4));

/** Amid its `exec` a process shows no variables. Whoever believed that would miss a node that has just started. */
function variablesOf(pid: number): string | undefined {
  const deadline = performance.now() + loadsWithinMs;
  let all = contents(`${pid}/environ`);
  while (all === '' && hasVariables(pid) && performance.now() < deadline) {
    Atomics.wait(neverChanged, 0, 0, 0.2);
    all = contents(`${pid}/environ`);
  }
  return all;
}

/** Or may have some soon: it has memory (field 23), and no code in it yet (26). Fields 50 and 51 are where they begin and end. */
function hasVariables(pid: number): boolean {
  const [memory, code, start, end] = fieldsOf(contents(`${pid}/stat`) ?? '', [23, 26, 50, 51]);
  return memory !== '0' && (code === '0' || start !== end);
}

const fileRunBy = (pid: number): string | undefined => tried(() => basename(readlinkSync(`/proc/${pid}/exe`)));

const contents = (name: string): string | undefined => tried(() => readFileSync(`/proc/${name}`, 'utf8'));

/** Reads /proc/PID/stat (proc(5)). Field 3 is the state, 4 the parent, 5 the group, 20 the threads, and 22 the start time in clock ticks since boot. */
export function parseStat(text: string): KernelView | null {
  const [state, parent, group, threads, startTime] = fieldsOf(text, [3, 4, 5, 20, 22]);
  // The first thread shows as a zombie while the others still hold the process's ports and locks.
  const letter = state === 'Z' && Number(threads) > 1 ? 'D' : state;
  if (letter === undefined || startTime === undefined) {
    return null;
  }
  return { pid: Number.parseInt(text, 10), parent: Number(parent), group: Number(group), letter, startTime };
}

/** Field 2 is the program's name in parentheses. It may hold anything, also parentheses, so fields count from the last one. */
function fieldsOf(stat: string, places: readonly number[]): readonly (string | undefined)[] {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ', Math.max(...places) - 2);
  return places.map((place) => fields[place - 3]);
}
