// Routes, passes or refuses each connection: from the first pause on, and with `egress` at all times.
import net from 'node:net';
import { refusal } from '../guard/refusal.ts';
import { repeatsSetUp } from '../guard/set-up.ts';
import { setTimeout } from '../hooks/originals.ts';
import { type Around, type Internal, wrap } from '../hooks/wrap.ts';
import { isGuarding } from '../pause/memory.ts';
import { isManagingContainers, mayBeOfCase } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { isUnderTests, settings } from '../tool/settings.ts';
import { isPortOfChild } from './child-ports.ts';
import { logAddress } from './egress-log.ts';
import { nameOf, routedPort } from './hosts.ts';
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
  (egress !== undefined || isGuarding()) && !mayBeOfCase() && isLoopback(to) && isPortOfChild(Number(to.port));

const isAlwaysRefused = ({ path }: Destination): boolean => !path && egress?.refuses === true;

export const refusesForeign = (to: Destination): boolean => isGuarding() || isAlwaysRefused(to);

/** The tests may connect there again after cases, and each write is then checked by itself. */
export const mayReconnect = (to: Destination): boolean =>
  !isAlwaysRefused(to) && (repeatsSetUp('connect', addressOf(to)) || isOfChild(to));

/** Reports an address outside the run. Returns the error for the application, if the address is refused. */
export function checkForeign(to: Destination): Error | undefined {
  const isRefused = refusesForeign(to);
  if (egress === undefined || to.path) return isRefused ? refusal('connection', addressOf(to)) : undefined;
  const [address, port] = [nameOf(to.host), Number(to.port)];
  // A route carries no datagrams, but the description does name its address.
  if (routeOf(to) === undefined) logAddress(address, port, isRefused ? 'refused' : 'dialled');
  if (!isRefused) return undefined;
  const target = port ? `${address}:${port}` : address;
  const error = new Error(`connect ECONNREFUSED ${target}: qflow-chaos refuses this address. Add it under "outside".`);
  return Object.assign(error, { code: 'ECONNREFUSED', syscall: 'connect', address, port });
}

/** The tool bounds the connections that the tests repeat in its workers. */
function countCall(to: Destination): Error | undefined {
  if (!isUnderTests || to.path || (isLoopback(to) && isPortOfChild(Number(to.port)))) return undefined;
  if (tell('dial', { target: addressOf(to) }).isAllowed) return undefined;
  const error = new Error(`qflow-chaos refuses to repeat the connection to ${addressOf(to)}`);
  return Object.assign(error, { code: 'ECONNREFUSED' });
}

/** The options and the listener, from any form of the arguments of `connect`. */
export const normalized = (args: Internal[]): Internal[] =>
  Array.isArray(args[0]) ? args[0] : (net as Internal)._normalizeArgs(args);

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
  const passes = isNamedPort(to) || isOwn(to) || isOfChild(to) || isManagingContainers();
  const error = passes ? undefined : ((mayReconnect(to) ? undefined : checkForeign(to)) ?? countCall(to));
  if (error === undefined) return connect(...args);
  // After a failed lookup the socket is as after any failed connection, and can connect again.
  const lookup = (_host: string, _options: unknown, done: (error: Error) => void) => setTimeout(done, 0, error);
  return connect({ host: 'refused.invalid', port: 0, lookup }, listener ?? undefined);
};

export function guardConnections(): void {
  wrap(net.Socket.prototype, 'connect', guard);
}
