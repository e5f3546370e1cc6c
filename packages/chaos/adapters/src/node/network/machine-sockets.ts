import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';
import { settings } from '../tool/settings.ts';

/** The real path of a Unix socket that belongs to the machine, as `MachineSockets` of the core describes it. */
export function machineSocketAt(path: string | undefined): string | undefined {
  const sockets = settings.egress?.sockets;
  if (!path || sockets === undefined) return undefined;
  return quietly(() => {
    const real = files.realpathSync.native(path);
    const { birthtimeMs, mtimeMs } = files.lstatSync(real);
    return sockets.listening.includes(real) || (birthtimeMs || mtimeMs) < sockets.beforeMs ? real : undefined;
  });
}
