import { readFile } from 'node:fs/promises';
import { SocketAddress } from 'node:net';
import { endianness } from 'node:os';

interface End {
  /** An IPv4 address has its own form, also in a socket of both families. */
  readonly host: string;
  readonly port: number;
}

export interface OpenSocket {
  readonly local: End;
  readonly remote: End;
  readonly isListening: boolean;
  /** `socket:[inode]`, as a descriptor shows it. */
  readonly file: string;
}

/** Five fields lie between the state and the inode, which is 0 where no process holds the socket (proc(5)). */
const line = /: (\w+:\w{4}) (\w+:\w{4}) (\w\w)(?: +\S+){5} +(\d+)/g;
const LISTENING = '0A';
const UNHELD = 'socket:[0]';

/** The sockets in the network of this process; none without /proc. Takes milliseconds, and may skip a line while others change. */
export const socketTable = async (protocol: 'tcp' | 'udp'): Promise<readonly OpenSocket[]> =>
  (await allSockets(protocol)).filter(({ file }) => file !== UNHELD);

/** The kernel lists a closed connection for up to a minute, without its process, at the end that has closed it first. */
export const closedConnections = async (): Promise<readonly Pick<OpenSocket, 'local' | 'remote'>[]> =>
  (await allSockets('tcp')).filter(({ file }) => file === UNHELD);

async function allSockets(protocol: 'tcp' | 'udp'): Promise<readonly OpenSocket[]> {
  const tables = [protocol, `${protocol}6`].map((name) => readFile(`/proc/net/${name}`, 'latin1').catch(() => ''));
  return [...(await Promise.all(tables)).join('').matchAll(line)].map(([, local, remote, state, inode]) => ({
    local: endOf(local!),
    remote: endOf(remote!),
    isListening: state === LISTENING,
    file: `socket:[${inode}]`,
  }));
}

function endOf(field: string): End {
  const bytes = Buffer.from(field.slice(0, -5), 'hex');
  if (endianness() === 'LE') bytes.swap32();
  const port = Number.parseInt(field.slice(-4), 16);
  if (bytes.length === 4) return { host: bytes.join('.'), port };
  const { address } = new SocketAddress({ family: 'ipv6', address: bytes.toString('hex').match(/.{4}/g)!.join(':') });
  return { host: address.replace(/^::ffff:(?=\d+\.)/, ''), port };
}
