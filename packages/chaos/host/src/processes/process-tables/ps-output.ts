// `state` and `lstart` are in no standard, but the `ps` of every system without /proc has them, and that of Linux too.
import type { KernelView } from '../process-table.ts';

/** All that `ps` tells of one process. */
export interface Listed {
  readonly view: KernelView;
  readonly name: string | undefined;
  readonly commandLine: string;
  /** Each follows a space. Empty where the process hides them, or has changed its program during the scan. */
  readonly variables: string;
}

const columns = (...names: readonly string[]): readonly string[] => names.flatMap((name) => ['-o', `${name}=`]);

export const VIEW_COLUMNS = columns('pid', 'ppid', 'pgid', 'state', 'lstart');

/** The arguments of the two calls of a scan. `ps` appends the variables to the command line, so only the second tells where they begin. */
export const callsOfScan = (platform: NodeJS.Platform): readonly (readonly string[])[] => [
  // On macOS, `e` means what `-A` does.
  [platform === 'darwin' ? '-E' : 'e', '-A', '-ww', ...VIEW_COLUMNS, ...columns('args')],
  // A name may have spaces, so the pid comes again as its end.
  ['-A', '-ww', ...columns('pid', 'ucomm', 'pid', 'args')],
];

const VIEW = /^\s*(\d+)\s+(\d+)\s+(\d+)\s+(\S)\S*\s+(\w+ \w+ +\d+ [\d:]+ \d+)\s*(.*)$/;

/** A line that begins with the columns of a view, and the rest of it. */
export function parseView(line: string): { readonly view: KernelView; readonly rest: string } | undefined {
  const [, pid, parent, group, letter, started, rest = ''] = VIEW.exec(line) ?? [];
  const startedMs = Date.parse(`${started} UTC`);
  if (letter === undefined || Number.isNaN(startedMs)) return undefined;
  const startTime = String(startedMs / 1_000);
  return { view: { pid: Number(pid), parent: Number(parent), group: Number(group), letter, startTime }, rest };
}

export function parseScan([whole = '', bare = '']: readonly string[]): ReadonlyMap<number, Listed> {
  const commands = new Map<number, { readonly name: string; readonly commandLine: string }>();
  for (const [, pid, name = '', words = ''] of bare.matchAll(/^ *(\d+) +(.*?) +\1 +(.*)$/gm))
    commands.set(Number(pid), { name, commandLine: words.trimEnd() });

  const listed = new Map<number, Listed>();
  for (const { view, rest } of whole.split('\n').flatMap((line) => parseView(line) ?? [])) {
    const { name, commandLine = '' } = commands.get(view.pid) ?? {};
    const fits = name !== undefined && rest.startsWith(`${commandLine} `);
    listed.set(view.pid, { view, name, commandLine, variables: fits ? rest.slice(commandLine.length).trimEnd() : '' });
  }
  return listed;
}

/** Only spaces part the variables, so a value ends before the next word that looks like one. */
export const valueIn = (variables: string, variable: string): string | undefined =>
  new RegExp(` ${variable}=(.*?)(?= [A-Za-z_][^\\s=]*=|$)`).exec(variables)?.[1];
