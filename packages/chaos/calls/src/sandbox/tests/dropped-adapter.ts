import { readFileSync } from 'node:fs';
import { hasAdapterOption, SETTINGS_VARIABLE } from '@qflow/adapters';
import { processTable } from '@qflow/host';

/** A runner that has started without the adapter. */
export interface DroppedAdapter {
  readonly cause: 'variable-replaced' | 'variables-dropped';
  readonly runner: string;
  /** It should have loaded the adapter. */
  readonly variable: keyof typeof RUNNERS;
  readonly value: string;
}

/** Each matches a command line, and captures the name of its runner. */
const RUNNERS = {
  // Vitest replaces its command line by a title.
  NODE_OPTIONS:
    /node_modules\/\S*\b(jest|vitest|mocha)(?:\.m?js)?(?= |$)|^node \((vitest)|^\S+ (?:-\S+ )*--test(?= |$)/,
  PYTHONPATH: /^\S+ (?:-\S+ )*(?:\S*\/)?(pytest|unittest|(?:manage\.py|django|django-admin) test)(?= |$)/,
};

/** Looks among the descendants of this process. Only Linux shows their command lines. */
export function findDroppedAdapter(): DroppedAdapter | undefined {
  const all = processTable.all();
  const below = (pid: number): readonly number[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child.pid, ...below(child.pid)]);
  return below(process.pid).map(droppedIn).find(Boolean);
}

function droppedIn(pid: number): DroppedAdapter | undefined {
  const names = processTable.namesOf(pid);
  const isPython = names.some((name) => /^python[\d.]*$/.test(name));
  if (!isPython && !names.includes('node')) return undefined;
  const variable = isPython ? 'PYTHONPATH' : 'NODE_OPTIONS';
  const line = commandLineOf(pid);
  const match = RUNNERS[variable].exec(line);
  if (match === null) return undefined;
  const value = processTable.variableOf(pid, variable) ?? '';
  const found = { runner: match[1] ?? match[2] ?? 'node --test', variable, value } as const;
  const hasSettings = processTable.variableOf(pid, SETTINGS_VARIABLE) !== undefined;
  // A process that has just ended shows no variables either.
  if (commandLineOf(pid) !== line) return undefined;
  if (!hasSettings) return { cause: 'variables-dropped', ...found };
  return hasAdapterOption(value) ? undefined : { cause: 'variable-replaced', ...found };
}

function commandLineOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}
