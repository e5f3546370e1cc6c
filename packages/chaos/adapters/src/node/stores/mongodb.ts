import { onLoad } from '../hooks/commonjs.ts';
import { tell } from '../tool/channel.ts';
import type { Protocol } from './protocol.ts';

const [OP_QUERY, OP_MSG] = [2004, 2013];
/** The name of a command lies within these first bytes of its message. */
const COMMAND_BYTES = 96;

export const mongodb: Protocol = {
  drivers: /\/node_modules\/mongodb(-core)?\//,
  addresses: /:27017$|\/mongodb-\d+\.sock$/,
  isFirstMessage: (bytes) =>
    bytes.length >= 16 && bytes.readInt32LE(8) === 0 && [OP_QUERY, OP_MSG].includes(bytes.readInt32LE(12)),

  loginFilter: () => (bytes) =>
    bytes.subarray(0, COMMAND_BYTES).includes('\x10saslStart\0')
      ? tell('stop', { cause: 'needs-login', protocol: 'mongodb' })
      : bytes,
};

/** Without a lookup of the cluster, and without its other members or its name. */
const singleServer = (url: string): string =>
  url
    .replace(/^mongodb(?:\+srv)?:\/\/([^/@]*@)?([^,/?]*)[^/?]*/, 'mongodb://$1$2')
    .replace(/(?<=[?&])replicaSet=[^&]*&?/i, '')
    .replace(/[?&]$/, '');

/** In SCRAM the server has to know the password too, so the login is left out in the driver. */
export function hookMongodb(): void {
  onLoad(/^mongodb\/lib\/connection_string\.js$/, (module, { wrap }) =>
    wrap(module.exports, 'parseOptions', (parse, [url, ...rest]) => {
      const options = parse(typeof url === 'string' ? singleServer(url) : url, ...rest);
      delete options.credentials;
      delete options.replicaSet;
      return Object.assign(options, { directConnection: true });
    }),
  );
  // Version 3 of the driver.
  onLoad(/^mongodb\/lib\/core\/uri_parser\.js$/, (module, { wrap }) =>
    wrap(module, 'exports', (parse, [url, ...rest]) => parse(singleServer(url), ...rest)),
  );
  onLoad(/^mongodb\/lib\/core\/auth\/scram\.js$/, (module, { wrap, need }) => {
    const shared = Object.getPrototypeOf(need(module.exports.ScramSHA1, 'ScramSHA1').prototype);
    wrap(shared, 'auth', (_, args) => args.at(-1)());
  });
}
