import { callers } from '../hooks/callers.ts';
import { wrap } from '../hooks/wrap.ts';
import { tell } from '../tool/channel.ts';
import { login, type Protocol } from './protocol.ts';

// The layout of HandshakeResponse41.
const HEADER_BYTES = 4;
const FILLER = [13, 32] as const;
const USER_AT = 36;
const CONNECT_WITH_DB = 0x8;

const sequenceOf = (packet: Buffer) => packet[3]!;
const isHandshake = (bytes: Buffer) =>
  bytes.length >= USER_AT &&
  bytes.readUIntLE(0, 3) === bytes.length - HEADER_BYTES &&
  sequenceOf(bytes) === 1 &&
  bytes.subarray(...FILLER).every((byte) => byte === 0);

function packetOf(sequence: number, ...parts: readonly Buffer[]): Buffer {
  const packet = Buffer.concat([Buffer.of(0, 0, 0, sequence), ...parts]);
  packet.writeUIntLE(packet.length - HEADER_BYTES, 0, 3);
  return packet;
}

export const mysql: Protocol = {
  drivers: /\/node_modules\/(mysql2?|mariadb)\//,
  addresses: /:3306$|\/mysqld?\.sock$/,
  isFirstMessage: isHandshake,

  loginFilter(store, socket) {
    const needsTls = () => tell('stop', { cause: 'needs-tls', protocol: 'mysql' });
    // A client that insists on TLS hangs up while it reads the greeting.
    wrap(socket, 'end', (end, args) =>
      socket.bytesWritten === 0 && callers(40).some((file) => /handshake\.js$/i.test(file)) ? needsTls() : end(...args),
    );
    let isLoggedIn = false;
    return (bytes) => {
      isLoggedIn ||= sequenceOf(bytes) === 0;
      if (isLoggedIn) return bytes;
      // The server has asked for another method, in which an empty password is an empty packet too.
      if (!isHandshake(bytes)) return packetOf(sequenceOf(bytes));
      if (bytes.length === USER_AT) needsTls();
      const passwordAt = bytes.indexOf(0, USER_AT) + 1;
      const rest = bytes.subarray(passwordAt + 1 + bytes[passwordAt]!);
      const database = bytes[HEADER_BYTES]! & CONNECT_WITH_DB ? rest.toString('utf8', 0, rest.indexOf(0)) : '';
      login(store, undefined, database || undefined);
      return packetOf(1, bytes.subarray(HEADER_BYTES, USER_AT), Buffer.from(`${store.user}\0\0`), rest);
    };
  },
};
