import type { Messages } from '../../contract.ts';
import { callers, isOfProject } from '../hooks/callers.ts';
import { tell } from '../tool/channel.ts';

const COMPILER =
  /\/node_modules\/(@jest\/transform|ts-jest|ts-node|tsx|esbuild|@swc(-node)?|@babel\/register|jiti|nyc|vite|vitest)\//;

/** Tells the tool, and returns the error for the application. */
export function refusal(kind: Parameters<Messages['refused']>[0]['kind'], target: string): Error {
  tell('refused', { kind, target });
  const code = kind === 'connection' ? 'ECONNREFUSED' : 'EACCES';
  return Object.assign(new Error(`qflow-chaos refuses this during its cases: ${kind} ${target}`), { code });
}

/** A runner compiles and caches a module when a request first loads it. */
export const isCompiling = (): boolean =>
  COMPILER.test(callers(30).find((file) => isOfProject(file) || COMPILER.test(file)) ?? '');
