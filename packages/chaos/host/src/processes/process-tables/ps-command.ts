import { execFileSync } from 'node:child_process';
import type { KernelView, ProcessTable } from '../process-table.ts';

/** How old an answer may be. Whoever looks at a cluster asks for one node after the other. */
const freshMs = 5;

/**
 * macOS and others without /proc: their `ps`, some milliseconds each. `state` and `lstart` are in no standard, but every
 * `ps` of such a system has them, and that of Linux too. Start times are whole seconds: on macOS a pid comes again only after
 * all others up to 99,999. Programs of macOS itself keep their variables to themselves.
 */
export function psCommand(platform: NodeJS.Platform = process.platform): ProcessTable {
  let known = { atMs: Number.NEGATIVE_INFINITY, views: new Map<number, KernelView>() };
  // On macOS, `e` means what `-A` does.
  const withVariables = platform === 'darwin' ? '-E' : 'e';

  function look(): ReadonlyMap<number, KernelView> {
    const lines = said('ps', ['-A', '-o', 'pid=,ppid=,pgid=,state=,lstart=']).split('\n');
    const views = lines.flatMap((line) => viewIn(line) ?? []);
    known = { atMs: performance.now(), views: new Map(views.map((view) => [view.pid, view])) };
    return known.views;
  }
  const isFresh = (): boolean => performance.now() - known.atMs <= freshMs;

  /** What follows the arguments of these processes, which are asked for alone, since they may look like variables. */
  function variables(...which: readonly string[]): ReadonlyMap<number, string> {
    const texts = (...how: readonly string[]): ReadonlyMap<number, string> =>
      new Map(
        said('ps', [...how, '-ww', '-o', 'pid=,args=', ...which])
          .split('\n')
          .flatMap((line) => {
            const [, pid, text = ''] = /^\s*(\d+) (.*)$/.exec(line) ?? [];
            return pid === undefined ? [] : [[Number(pid), text.trimEnd()]];
          }),
      );
    const whole = texts(withVariables);
    const bare = texts();
    return new Map(
      [...whole].flatMap(([pid, text]) => {
        const words = bare.get(pid);
        return words !== undefined && text.startsWith(words) ? [[pid, text.slice(words.length)]] : [];
      }),
    );
  }

  return {
    // One that is not in it may have started since.
    view: (pid) => (isFresh() ? known.views.get(pid) : undefined) ?? look().get(pid) ?? null,
    all: () => [...look().values()],
    namesOf: (pid) => [said('ps', ['-o', 'ucomm=', '-p', `${pid}`]).trim()].filter((name) => name !== ''),
    variableOf: (pid, variable) => valueIn(variables('-p', `${pid}`).get(pid) ?? '', variable),
    allWith: (variable) =>
      [...variables('-A')].flatMap(([pid, text]) => {
        const value = valueIn(text, variable);
        return value === undefined ? [] : [{ pid, value }];
      }),
    // The first process starts with the machine, and its time stays as it was then.
    bootId: () => look().get(1)?.startTime ?? 'unknown',
  };
}

function viewIn(line: string): KernelView | null {
  const [, pid, parent, group, letter, started] = /^\s*(\d+)\s+(\d+)\s+(\d+)\s+(\S)\S*\s+(.*\S)\s*$/.exec(line) ?? [];
  const startedMs = Date.parse(`${started} UTC`);
  if (letter === undefined || Number.isNaN(startedMs)) {
    return null;
  }
  return {
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    letter,
    startTime: String(startedMs / 1_000),
  };
}

/** What a program prints; nothing when it fails, as `ps` does where there is no such process. */
function said(program: string, args: readonly string[]): string {
  try {
    return execFileSync(program, args, {
      encoding: 'utf8',
      env: { PATH: '/usr/bin:/bin:/usr/sbin:/sbin', LC_ALL: 'C', TZ: 'UTC' },
      stdio: ['ignore', 'pipe', 'ignore'],
      maxBuffer: 2 ** 26,
    });
  } catch {
    return '';
  }
}

/** Variables are parted by spaces: only values without any can be read. */
const valueIn = (text: string, variable: string): string | undefined =>
  new RegExp(` ${variable}=(\\S*)`).exec(text)?.[1];
