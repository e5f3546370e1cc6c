import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ConnectionLost, Misuse, type Target } from '@qflow/core';
import { qflowExtension, withQflowsAdditions } from '@qflow/plugin';

/** Where a build has what it exports: installed, and in a checkout after `npm run build`. */
const entries = ['dist/library/index.js', 'packages/chaos/command/dist/index.js'];

/** The module of another build of this program, which exports the system to test as `qflow`. @throws Misuse */
export function entryOf(build: string, workingDirectory: string): string {
  const place = resolve(workingDirectory, build);
  if (!existsSync(place)) throw new Misuse('--against', `--against ${build}: there is nothing at ${place}`);
  if (statSync(place).isFile()) return place;
  const found = entries.map((entry) => join(place, entry)).find((entry) => existsSync(entry));
  if (found !== undefined) return found;
  throw new Misuse(
    '--against',
    `--against ${build}: there is no build of qflow-chaos; install one there, or run "npm run build" in that checkout`,
  );
}

/** What another build exports, as far as it is needed here. */
interface OtherBuild {
  readonly qflow?: unknown;
  readonly ConnectionLost?: typeof ConnectionLost;
}

/** The engine of another build, run by the framework of this one. @throws Misuse where there is none */
export async function otherBuild(entry: string): Promise<Target> {
  // Yjs warns of a second copy of itself, since documents of one are strange to the other. Here they never meet.
  Reflect.deleteProperty(globalThis, '__ $YJS$ __');
  const { qflow, ConnectionLost: Lost }: OtherBuild = await import(pathToFileURL(entry).href);
  if (typeof qflow !== 'function') throw new Misuse('--against', `--against: ${entry} exports no "qflow"`);
  if (Lost !== undefined) takeOursFor(Lost);
  // Both builds get the same faults and hooks.
  return { ...qflow(), extension: qflowExtension, extend: withQflowsAdditions };
}

/**
 * Its clients know a lost connection by the class of their own build. A wrapper around their calls would add a turn of the microtask
 * queue on one side only, and so reorder the events of two equal engines.
 */
function takeOursFor(Lost: typeof ConnectionLost): void {
  const isLost = (thrown: object): boolean =>
    [Lost, ConnectionLost].some(({ prototype }) => Object.prototype.isPrototypeOf.call(prototype, thrown));
  Object.defineProperty(Lost, Symbol.hasInstance, { value: isLost, configurable: true });
}
