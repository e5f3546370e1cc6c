import { once } from 'node:events';
import { chmodSync, chownSync, constants, existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tried } from '@qflow/host/child';
import { run } from '../../linux/programs.ts';

/**
 * Mounts a new listener over a Unix socket of the machine, in the mount namespace of this process. The tool gets the listener, and
 * serves it. Undefined where that socket has vanished.
 */
export async function coverSocket(path: string): Promise<Server | undefined> {
  const folder = mkdtempSync(join(tmpdir(), 'qflow-chaos-socket-'));
  const file = join(folder, 'socket');
  const server = createServer((early) => early.destroy());
  try {
    await once(server.listen(file), 'listening');
    // A program of root may switch to another user, who keeps the rights that the real socket gives.
    const { mode, uid, gid } = statSync(path);
    chmodSync(file, mode | constants.S_IWUSR);
    tried(() => chownSync(file, uid, gid));
    await run(['mount', '-n', '--bind', file, path]);
    return server;
  } catch (thrown) {
    server.close();
    if (existsSync(path)) throw thrown;
    return undefined;
  } finally {
    // A mount keeps its socket without a name.
    rmSync(folder, { recursive: true, force: true });
  }
}
