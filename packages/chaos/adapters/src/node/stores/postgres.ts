import { wrap } from '../hooks/wrap.ts';
import { tell } from '../tool/channel.ts';
import { login, type Protocol } from './protocol.ts';

const SSL_REQUEST = 80877103;
const MAJOR_VERSION = 3;

const asksForTls = (bytes: Buffer) => bytes.length === 8 && bytes.readUInt32BE(4) === SSL_REQUEST;
const isStartup = (bytes: Buffer) =>
  bytes.length > 8 && bytes.readUInt32BE(0) === bytes.length && bytes.readUInt16BE(4) === MAJOR_VERSION;

export const postgres: Protocol = {
  drivers: /\/node_modules\/(pg|postgres)\//,
  addresses: /:5432$|\.s\.PGSQL\.\d+$/,
  isFirstMessage: (bytes) => asksForTls(bytes) || isStartup(bytes),

  loginFilter(store, socket) {
    let hasStarted = false;
    return (bytes) => {
      if (hasStarted) return bytes;
      if (asksForTls(bytes)) {
        // A client that only prefers TLS goes on after the server's one byte of refusal.
        wrap(socket, 'end', (end, args) =>
          !hasStarted && socket.bytesRead === 1
            ? tell('stop', { cause: 'needs-tls', protocol: 'postgres' })
            : end(...args),
        );
      } else if (isStartup(bytes)) {
        hasStarted = true;
        const words = bytes.toString('utf8', 8).split('\0');
        const option = (name: string) => words.find((_, at) => at % 2 === 1 && words[at - 1] === name);
        login(store, option('user'), option('database') || option('user'));
      }
      return bytes;
    };
  },
};
