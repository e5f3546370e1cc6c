import type { AddressInfo, Server } from 'node:net';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Egress, OpenPort, Sandbox, SandboxRequest } from '@qflow/core';
import { leadTo } from '../gateway.ts';
import type { PrivateFilesRequest } from './holder/private-files.ts';
import type { Namespace } from './namespace.ts';

const HOST = '127.0.0.1';

/** The tests and the services of a worker share one sandbox, since each may read the files that another has written. */
export function sharedEgressOf(all: readonly Egress[]): Egress {
  const ownPorts = all.flatMap((one) => one.ownPorts ?? []);
  const ports = all.flatMap((one) => one.ports).filter((port) => !ownPorts.includes(port));
  return { ...all[0]!, ports, ownPorts, routes: all.flatMap((one) => one.routes) };
}

/** @param deployment its folder stays shared, since the tool and the adapters exchange files there */
export const privateFilesOf = (
  { directory, sockets }: SandboxRequest,
  deployment: string,
  number: number,
): PrivateFilesRequest => ({
  directory,
  writable: [homedir(), tmpdir(), '/var/tmp'],
  shared: [deployment, ...sockets],
  // The results may lie in the project, and the runners of other workers look for no tests in a folder of this name.
  scratch: join(deployment, 'node-1', 'node_modules', `sandbox-${number}`),
});

const opened = (server: Server): OpenPort => ({
  port: (server.address() as AddressInfo).port,
  close: () => void server.close(),
});

export const sandboxIn = (namespace: Namespace): Sandbox => ({
  wrap(command) {
    const { executable, arguments: words = [], directory } = command;
    const program = namespace.enter(namespace.asUser({ executable, arguments: words }, directory));
    return { ...command, executable: program.executable, arguments: [...program.arguments] };
  },
  async openExit(port) {
    const listener = await namespace.listen({ host: HOST, port });
    leadTo(listener, { host: HOST, port });
    return opened(listener);
  },
  openEntrance: (port) => namespace.openEntrance({ host: HOST, port }),
});
