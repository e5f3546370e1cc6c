import { hasAdapterOption, SETTINGS_VARIABLE } from '@qflow/adapters';
import { processTable, scanProcesses } from '@qflow/host';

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

/** Looks among the descendants of this process. */
export async function findDroppedAdapter(): Promise<DroppedAdapter | undefined> {
  await scanProcesses();
  const all = processTable.all();
  const below = (pid: number): readonly number[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child.pid, ...below(child.pid)]);
  return below(process.pid).map(droppedIn).find(Boolean);
}

function droppedIn(pid: number): DroppedAdapter | undefined {
  const names = processTable.namesOf(pid);
  const isPython = names.some((name) => /^python[\d.]*$/i.test(name));
  if (!isPython && !names.includes('node')) return undefined;
  const variable = isPython ? 'PYTHONPATH' : 'NODE_OPTIONS';
  const line = processTable.commandLineOf(pid);
  const match = RUNNERS[variable].exec(line);
  // On macOS, a title may hide a part of the variables from `ps`.
  if (match === null || (process.platform === 'darwin' && line.startsWith('node ('))) return undefined;
  const value = processTable.variableOf(pid, variable) ?? '';
  const found = { runner: match[1] ?? match[2] ?? 'node --test', variable, value } as const;
  const hasSettings = processTable.variableOf(pid, SETTINGS_VARIABLE) !== undefined;
  // A process that has just ended shows no variables either.
  if (processTable.commandLineOf(pid) !== line) return undefined;
  if (!hasSettings) return { cause: 'variables-dropped', ...found };
  return hasAdapterOption(value) ? undefined : { cause: 'variable-replaced', ...found };
}
