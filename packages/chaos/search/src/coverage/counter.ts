import { Session } from 'node:inspector/promises';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Blocks } from './blocks.ts';
import { isLibrary, rootOf } from './root.ts';

/** Gives back how often each block of the system's code ran since the last call. */
export type CodeCounter = () => Promise<ReadonlyMap<string, number>>;

/** Has V8 count in this thread, for all code that it compiles from now on. Such code takes about twice as long. */
export async function countCode(): Promise<CodeCounter> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  const root = rootOf(fileURLToPath(import.meta.url));
  const blocks = new Blocks();
  return async () => {
    const { result } = await session.post('Profiler.takePreciseCoverage');
    return blocks.countsIn(result.filter(({ url }) => url.startsWith('file:') && isOfSystem(fileURLToPath(url), root)));
  };
}

/** Qflow's code, and the user's own. In the published package, Qflow and the framework share their files. */
function isOfSystem(path: string, root: string): boolean {
  const isIn = (...folders: readonly string[]): boolean => path.startsWith(join(root, ...folders) + sep);
  return isIn('dist') || isIn('packages', 'qflow') || !(isLibrary(path) || isIn('packages'));
}
