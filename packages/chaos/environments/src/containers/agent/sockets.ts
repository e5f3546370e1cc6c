import { existsSync, readFileSync } from 'node:fs';
import { isLoopback } from '@qflow/host/child';
import { PROBE_PORT } from './kernel.ts';

const ESTABLISHED = '01';
const LISTENING = '0A';
/** Linux picks the ports of clients from here on. */
const FIRST_CLIENT_PORT = 32_768;

const isIpv4 = (hex: string): boolean => /^(0{16}FFFF0000)?\w{8}$/.test(hex);
const dotted = (hex: string): string => Buffer.from(hex.slice(-8), 'hex').reverse().join('.');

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
    .filter(({ peer, state }) => state !== LISTENING && isIpv4(peer))
    .map(({ peer, port }) => ({
      address: dotted(peer),
      isCaller: ports.includes(port),
    }));
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
}

/** The IPv4 addresses beyond loopback that the node dials. A connection that its peer has closed first is gone at once. */
export function dialled(): readonly { readonly host: string; readonly port: number }[] {
  const all = sockets();
  const served = all.filter(({ state }) => state === LISTENING).map(({ port }) => port);
  const found = all
    .filter(({ peer, port }) => isIpv4(peer) && port >= FIRST_CLIENT_PORT && !served.includes(port))
    .map(({ peer, peerPort }) => ({ host: dotted(peer), port: peerPort }))
    .filter(({ host }) => !isLoopback(host));
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
}
