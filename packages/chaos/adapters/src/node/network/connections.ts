// Routes, passes or refuses each new connection.
import net from 'node:net';
import { resolve } from 'node:path';
import type { PassFile } from '../../contract.ts';
import { quietly } from '../../quietly.ts';
import { refusal } from '../guard/refusal.ts';
import { files, setTimeout } from '../hooks/originals.ts';
import { type Around, type Internal, wrap } from '../hooks/wrap.ts';
import { isManagingContainers, mayBeOfCase } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { isUnderTests, settings } from '../tool/settings.ts';
import { isPortOfChild } from './child-ports.ts';
import { logAddress } from './egress-log.ts';
import { nameOf, routedPort } from './hosts.ts';
import { machineSocketAt } from './machine-sockets.ts';
import { isMockSocket } from './mock-sockets.ts';
import { addressOf, type Destination, isLoopback, isOwn } from './own-ports.ts';

const { egress, tests } = settings;

const namedPorts = new Set([
  ...(egress ? [...egress.ports, ...egress.routes.map(({ to }) => to)] : []),
  ...(isUnderTests ? [tests.port, ...tests.servicePorts, ...tests.stores.map((one) => one.proxiedPort)] : []),
]);

export const routeOf = ({ host, port, path }: Destination): number | undefined =>
  path ? undefined : routedPort(nameOf(host), Number(port));

export const isNamedPort = (to: Destination): boolean => namedPorts.has(Number(to.port)) && isLoopback(to);

/** No reset reaches such a child, so cases may not call it. */
export const isOfChild = (to: Destination): boolean =>
  !mayBeOfCase() && isLoopback(to) && isPortOfChild(Number(to.port));

/** In the spelling of the tool. */
const targetOf = (to: Destination): string =>
  isLoopback(to) ? `localhost:${to.port}` : (machineSocketAt(to.path) ?? addressOf(to));

/** `egress` decides about each host, and about the Unix sockets of the machine. */
const isUnderEgress = ({ path }: Destination): boolean => !path || machineSocketAt(path) !== undefined;

function isClosedFor(to: Destination): boolean {
  if (egress?.passFile === undefined) return false;
  const passing: PassFile = quietly(() => JSON.parse(files.readFileSync(egress.passFile!, 'utf8'))) ?? [];
  return passing !== 'all' && !passing.includes(targetOf(to));
}

export const refusesForeign = (to: Destination): boolean =>
  mayBeOfCase() || (isUnderEgress(to) && (egress?.refuses === true || isClosedFor(to)));

/** Reports an address outside the run. Returns the error for the application, if the address is refused. */
export function checkForeign(to: Destination): Error | undefined {
  const isRefused = refusesForeign(to);
  if (egress === undefined || !isUnderEgress(to)) return isRefused ? refusal('connection', addressOf(to)) : undefined;
  const [address, port] = to.path ? [targetOf(to), 0] : [nameOf(to.host), Number(to.port)];
  // A route carries no datagrams, but the description does name its address.
  if (routeOf(to) === undefined) logAddress(address, port, isRefused ? 'refused' : 'dialled');
  if (!isRefused) return undefined;
  const target = port ? `${address}:${port}` : address;
  const error = to.path
    ? new Error(`connect ECONNREFUSED ${target}: qflow-chaos refuses this socket. Run its server under "services".`)
    : new Error(`connect ECONNREFUSED ${target}: qflow-chaos refuses this address. Add it under "outside".`);
  return Object.assign(error, { code: 'ECONNREFUSED', syscall: 'connect', address, port });
}

function askTool(to: Destination): Error | undefined {
  if (!isUnderTests || to.path?.startsWith('\0')) return undefined;
  const target = to.path ? resolve(to.path) : targetOf(to);
  if (tell('dial', { target, isOfContainers: isManagingContainers() }).isAllowed) return undefined;
  const error = new Error(`qflow-chaos refuses to repeat the connection to ${target}`);
  return Object.assign(error, { code: 'ECONNREFUSED' });
}

/** The options and the listener, from any form of the arguments of `connect`. */
export const normalized = (args: Internal[]): Internal[] =>
  Array.isArray(args[0]) ? args[0] : (net as Internal)._normalizeArgs(args);

function errorFor(to: Destination): Error | undefined {
  if (isNamedPort(to) || isOwn(to) || isOfChild(to)) return undefined;
  return (isManagingContainers() ? undefined : checkForeign(to)) ?? askTool(to);
}

const guard: Around = (connect, args, socket) => {
  const [to, listener] = normalized(args);
  if (isMockSocket(socket, to)) return connect(...args);
  const port = routeOf(to);
  if (port !== undefined) {
    connect({ ...to, host: '127.0.0.1', port, localAddress: undefined }, listener ?? undefined);
    // A later STARTTLS verifies this name.
    socket._host = nameOf(to.host);
    return socket;
  }
  const error = errorFor(to);
  if (error === undefined) return connect(...args);
  // After a failed lookup the socket is as after any failed connection, and can connect again.
  const lookup = (_host: string, _options: unknown, done: (error: Error) => void) => setTimeout(done, 0, error);
  return connect({ host: 'refused.invalid', port: 0, lookup }, listener ?? undefined);
};

export function guardConnections(): void {
  wrap(net.Socket.prototype, 'connect', guard);
}
