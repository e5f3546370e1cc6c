import type { System, Target } from '@qflow/core';
import { withListsOf } from './exported-lists.ts';
import type { NeededProgram } from './program.ts';

/** A system of the user's own, with what belongs to it: what a module exports for `--target`. */
export interface OwnSystem extends System {
  /** What starts its nodes, so that its lack is told before anything is started. */
  readonly program?: NeededProgram;
}

const lists = ['operations', 'experiments', 'checks', 'metrics', 'reporters'] as const satisfies (keyof OwnSystem)[];
const known: readonly string[] = ['target', 'program', ...lists];
const wanted = `it has to export a target, or { ${known.join(', ')} }, by default or by these names`;

/** The system among what a module exports. @throws TypeError that says what is wrong with it */
export async function exportedSystem(exported: Readonly<Record<string, unknown>>): Promise<OwnSystem> {
  const main = 'default' in exported ? exported.default : exported;
  const found: unknown = typeof main === 'function' ? await main() : main;
  if (typeof found !== 'object' || found === null) throw new TypeError(wanted);
  if (isTarget(found)) return withListsOf([found, exported], { target: found });
  const system = found as Readonly<Record<string, unknown>>;
  if (!isTarget(system.target)) throw new TypeError(wanted);
  // Named exports may be for others.
  const strange = found === exported ? undefined : Object.keys(system).find((name) => !known.includes(name));
  if (strange !== undefined) throw new TypeError(`it exports "${strange}", which is unknown; ${wanted}`);
  const single = lists.find((name) => system[name] !== undefined && !Array.isArray(system[name]));
  if (single !== undefined) throw new TypeError(`"${single}" has to be a list`);
  return withListsOf([exported], system as unknown as OwnSystem);
}

const isTarget = (value: unknown): value is Target =>
  typeof value === 'object' && value !== null && 'prepare' in value && typeof value.prepare === 'function';
