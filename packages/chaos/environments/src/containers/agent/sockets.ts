import { existsSync, readFileSync } from 'node:fs';
import { PROBE_PORT } from './kernel.ts';

const ESTABLISHED = '01';
const LISTENING = '0A';

function sockets() {
  const tables = ['/proc/net/tcp', '/proc/net/tcp6'].filter(existsSync).map((path) => readFileSync(path, 'utf8'));
  return [...tables.join('').matchAll(/: (\w+):(\w{4}) (\w+):(\w{4}) (\w\w) /g)]
    .map(([, local = '', port, peer = '', peerPort, state]) => ({
      local,
      peer,
      state,
      port: Number(`0x${port}`),
      peerPort: Number(`0x${peerPort}`),
    }))
    .filter(({ port, peerPort }) => port !== PROBE_PORT && peerPort !== PROBE_PORT);
}

/** The node's TCP ports that others can reach. */
export const listeningPorts = (): readonly number[] =>
  sockets()
    .filter(({ local, state }) => state === LISTENING && !/7F$|^0{24}01000000$/.test(local))
    .map(({ port }) => port);

/** Whether a connection from this port has reached a listener of the node, and none from it leaves the node. */
export function hasBothEnds(clientPort: number): boolean {
  const open = sockets().filter(({ state }) => state === ESTABLISHED);
  const outgoing = open.filter(({ port }) => port === clientPort);
  // A listener of both families lists an IPv4 address with a prefix.
  const arrives = ({ peer, peerPort }: (typeof open)[number]): boolean =>
    open.some((one) => one.peerPort === clientPort && one.port === peerPort && one.local.endsWith(peer));
  return outgoing.length > 0 && outgoing.every(arrives);
}

/** The IPv4 peers of the node's connections. One of the two ends lists a closed connection for another minute. */
export function peers(): readonly { readonly address: string; readonly isCaller: boolean }[] {
  const ports = listeningPorts();
  const found = sockets()
    .filter(({ peer, state }) => state !== LISTENING && /^(0{16}FFFF0000)?\w{8}$/.test(peer))
    .map(({ peer, port }) => ({
      address: Buffer.from(peer.slice(-8), 'hex').reverse().join('.'),
      isCaller: ports.includes(port),
    }));
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
}
