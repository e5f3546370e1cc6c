/**
 * The processes of macOS and other systems without /proc, from their `ps`.
 *
 * One scan lists all processes with their names and variables. It takes tens of milliseconds, so callers await `scan`, and then ask
 * their questions, which that scan answers. Only a caller that has not done so is blocked by a scan of its own.
 *
 * Start times are whole seconds: on macOS a pid comes again only after all others up to 99,999. Programs of macOS itself hide their
 * variables.
 */

import { execFile, execFileSync } from 'node:child_process';
import { tried } from '../../child/unless.ts';
import type { KernelView, ProcessTable } from '../process-table.ts';
import { callsOfScan, type Listed, parseScan, parseView, VIEW_COLUMNS, valueIn } from './ps-output.ts';

/** Callers poll the state of a process. A scan of this age still answers them, and the next one starts in the background. */
const MOST_AGE_MS = 1_000;

const options = {
  encoding: 'utf8',
  env: { PATH: '/usr/bin:/bin:/usr/sbin:/sbin', LC_ALL: 'C', TZ: 'UTC' },
  maxBuffer: 2 ** 26,
} as const;

export function psCommand(platform: NodeJS.Platform = process.platform): ProcessTable {
  const calls = callsOfScan(platform);
  let latest = { beganAtMs: Number.NEGATIVE_INFINITY, listed: new Map() as ReadonlyMap<number, Listed> };
  /** From the end of `scan` until the event loop goes on. */
  let isAwaited = false;
  /** While a caller follows up on `all`, without a pause. */
  let isListed = false;
  let running: Promise<void> | undefined;
  let next: Promise<void> | undefined;

  async function scanInBackground(): Promise<void> {
    const beganAtMs = performance.now();
    const outputs = await Promise.all(calls.map(outputOf));
    running = undefined;
    if (outputs.includes('')) return;
    if (beganAtMs > latest.beganAtMs) latest = { beganAtMs, listed: parseScan(outputs) };
    isAwaited = true;
    setImmediate(forget);
  }

  function forget(): void {
    isAwaited = false;
  }

  /** A scan that is under way may have missed what the caller has just done. All such callers share the next one. */
  function scan(): Promise<void> {
    if (running === undefined) {
      running = scanInBackground();
      return running;
    }
    next ??= running.then(() => {
      next = undefined;
      return running ?? scan();
    });
    return next;
  }

  function listAll(): readonly Listed[] {
    if (!isAwaited) latest = { beganAtMs: performance.now(), listed: parseScan(calls.map(outputAtOnce)) };
    return markListed();
  }

  function markListed(): readonly Listed[] {
    isListed = true;
    queueMicrotask(() => (isListed = false));
    return [...latest.listed.values()];
  }

  function detailsOf(pid: number): Listed | undefined {
    if (!isListed && !isAwaited) listAll();
    return latest.listed.get(pid);
  }

  function recentlyListed(): ReadonlyMap<number, Listed> | undefined {
    if (isListed || isAwaited) return latest.listed;
    if (performance.now() - latest.beganAtMs > MOST_AGE_MS) return undefined;
    if (running === undefined) void scan();
    return latest.listed;
  }

  function view(pid: number): KernelView | null {
    if (!exists(pid)) return null;
    const known = recentlyListed()?.get(pid) ?? parseView(outputAtOnce([...VIEW_COLUMNS, '-p', `${pid}`]).trimEnd());
    return known?.view ?? null;
  }

  return {
    scan,
    forget,
    recent: () => recentlyListed() && markListed().map((one) => one.view),
    view,
    all: () => listAll().map((one) => one.view),
    namesOf: (pid) => [detailsOf(pid)?.name].filter((name) => name !== undefined),
    commandLineOf(pid) {
      const { commandLine = '', variables = '' } = detailsOf(pid) ?? {};
      return variables === '' ? '' : commandLine;
    },
    variableOf: (pid, variable) => valueIn(detailsOf(pid)?.variables ?? '', variable),
    allWith: (variable) =>
      listAll().flatMap(({ view: { pid }, variables }) => {
        const value = valueIn(variables, variable);
        return value === undefined ? [] : [{ pid, value }];
      }),
    // The first process starts with the machine, and its time stays as it was then.
    bootId: () => view(1)?.startTime ?? 'unknown',
  };
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Empty where `ps` fails. */
const outputOf = (words: readonly string[]): Promise<string> =>
  new Promise<string>((resolve) => {
    execFile('ps', words, options, (error, output) => resolve(error ? '' : output));
  }).catch(() => '');

/** Empty where `ps` fails, as it does for a pid without a process. */
const outputAtOnce = (words: readonly string[]): string =>
  tried(() => execFileSync('ps', words, { ...options, stdio: ['ignore', 'pipe', 'ignore'] })) ?? '';
