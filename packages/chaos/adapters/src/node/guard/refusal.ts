import type { Message } from '../../messages.ts';
import { callers, isOfProject } from '../hooks/callers.ts';
import { state } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';

const COMPILER =
  /\/node_modules\/(@jest\/transform|ts-jest|ts-node|tsx|esbuild|@swc(-node)?|@babel\/register|jiti|nyc|vite|vitest)\//;

type Kind = Message<'refused'>['kind'];

export function tellRefusal(kind: Kind, target: string): void {
  if (state.isPaused) return void tell('refused', { kind, target });
  // The tool takes each message for progress of the tests, so it would never end a retry without end.
  const name = `${kind} ${target}`;
  if (!state.toldRefusals.has(name)) tell('refused', { kind, target, isAfterCases: true });
  state.toldRefusals.add(name);
}

/** Tells the tool, and returns the error for the application. */
export function refusal(kind: Kind, target: string): Error {
  tellRefusal(kind, target);
  const code = kind === 'connection' ? 'ECONNREFUSED' : 'EACCES';
  const when = state.isPaused ? 'during' : 'after';
  return Object.assign(new Error(`qflow-chaos refuses this ${when} its cases: ${kind} ${target}`), { code });
}

/** A runner compiles and caches a module when a request first loads it. */
export const isCompiling = (): boolean =>
  COMPILER.test(callers(30).find((file) => isOfProject(file) || COMPILER.test(file)) ?? '');
