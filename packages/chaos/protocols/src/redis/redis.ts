import type { Protocol } from '../protocol.ts';
import { decoder } from './decoder.ts';
import { whileStarting } from './starting.ts';

export const redis: Protocol = {
  title: 'Redis',
  traits: { hasTransactions: false, effect: 'stores', usuallyCaches: true },
  schemes: { redis: {} },
  port: 6_379,
  speaksFirst: 'caller',
  detects: (first) => /^\*\d+\r\n/.test(first.toString('latin1')),
  decoder,
  whileStarting,
  images: {
    named: /^(redis|valkey)/,
    logins({ command, variable }, ofCaller) {
      const flag = command.indexOf('--requirepass');
      const [, inScript] =
        /--requirepass\s+["']?([^\s"']+)/.exec(`${command.join(' ')} ${variable('REDIS_ARGS')}`) ?? [];
      const required = (flag < 0 ? inScript : command[flag + 1])?.replaceAll('$$', '$');
      const password = required?.replace(/^\$\{?(\w+)\}?$/, (whole, name) => variable(name) ?? whole);
      return [{ password }, ofCaller, { password: variable('REDIS_PASSWORD', 'VALKEY_PASSWORD') }];
    },
  },
};
