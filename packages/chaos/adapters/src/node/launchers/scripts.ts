// Keeps the adapter in the scripts that npm, Yarn or turbo start. The script `NODE_OPTIONS=--no-warnings jest` would drop it, so PATH
// leads to a stand-in for `node`, which puts it back.
import { ChildProcess } from 'node:child_process';
import type { Settings } from '../../contract.ts';
import { pathWithStandIn } from '../../launch/stand-in.ts';
import { withoutTurboFlags } from '../../launch/turbo.ts';
import { wrap } from '../hooks/wrap.ts';

const PATH = 'PATH=';

/** @public main.ts requires it, in a launcher such as npm */
export function followScripts(settings: Settings): void {
  if (process.argv[1]?.endsWith('/turbo')) process.argv = withoutTurboFlags(process.argv);
  // Older versions of turbo start their native program synchronously.
  if (process.env.PATH) process.env.PATH = pathWithStandIn(settings, process.env.PATH);
  // Yarn puts a `node` of its own in front.
  const adapted = (pair: string) =>
    pair.startsWith(PATH) ? PATH + pathWithStandIn(settings, pair.slice(PATH.length)) : pair;
  wrap(ChildProcess.prototype, 'spawn', (spawn, [options]) =>
    spawn({ ...options, envPairs: options.envPairs?.map(adapted) }),
  );
}
