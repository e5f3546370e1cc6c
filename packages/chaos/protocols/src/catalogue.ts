import type { CallProtocol, Service } from '@qflow/core';
import { amqp } from './amqp/amqp.ts';
import { http } from './http/http.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { mysql } from './mysql/mysql.ts';
import { postgres } from './postgres/postgres.ts';
import type { Protocol, Traits } from './protocol.ts';
import { redis } from './redis/redis.ts';
import { smtp } from './smtp/smtp.ts';

type Name = NonNullable<Service['protocol']>;

const catalogue: Record<Name, Protocol> = { postgres, mysql, mongodb, redis, amqp, smtp, http };

export const protocols = Object.entries(catalogue).map(([name, protocol]) => ({ name: name as Name, ...protocol }));

export const protocolNamed = (name: string | undefined): Protocol | undefined =>
  protocols.find((one) => one.name === name);

/** No reader sees the effect of calls that are not decoded, so they count as sent. */
export const traitsOf = (name: CallProtocol): Traits =>
  protocolNamed(name)?.traits ?? { hasTransactions: false, effect: 'sends', usuallyCaches: false };

/** The reason why calls are only turns of bytes, with its remedy. Undefined where they are decoded. */
export function whyUndecoded(name: CallProtocol): string | undefined {
  if (name in catalogue) return undefined;
  if (name === 'tls') return 'they are encrypted; turn TLS off for the test';
  if (name === 'http2') return 'they use HTTP/2; only HTTP/1 is decoded';
  const titles = protocols.map(({ title }) => title);
  return `their protocol is none of ${titles.slice(0, -1).join(', ')} and ${titles.at(-1)}`;
}
