import type { Protocol } from './protocol.ts';

const WORD = String.raw`\$\d+\r\n[^\r]*\r\n`;
const AUTH = new RegExp(String.raw`^\*[23]\r\n\$4\r\nauth\r\n(?:${WORD}){1,2}`, 'im');
const HELLO = new RegExp(String.raw`^(\*\d\r\n\$5\r\nhello\r\n${WORD})\$4\r\nauth\r\n(?:${WORD}){2}`, 'im');
/** A server without a password accepts any for its default user, if the command names that user. */
const AS_DEFAULT = '$4\r\nAUTH\r\n$7\r\ndefault\r\n$1\r\n-\r\n';
/** Later writes hold the application's data. */
const LOGIN_WRITES = 4;

export const redis: Protocol = {
  drivers: /\/node_modules\/(ioredis|iovalkey|redis|@(node-)?redis\/client)\//,
  addresses: /:6379$|\/redis[^/]*\.sock$/,
  isFirstMessage: (bytes) => /^\*\d+\r\n\$\d+\r\n/.test(bytes.toString('latin1', 0, 32)),

  loginFilter() {
    let writes = 0;
    return (bytes) => {
      if (++writes > LOGIN_WRITES) return bytes;
      const text = bytes
        .toString('latin1')
        .replace(AUTH, () => `*3\r\n${AS_DEFAULT}`)
        .replace(HELLO, (_, start) => start + AS_DEFAULT);
      return Buffer.from(text, 'latin1');
    };
  },
};
