import type { Grammar } from '../wire/framer.ts';
import { encode, frame, HEADER, integer, longString, methodIn, shortString } from './frames.ts';

const INTERNAL_ERROR = 541;

/** RabbitMQ takes the login, and closes the connection while the virtual host has not recovered its messages. */
export function* whileStarting(reply: (bytes: Buffer) => void): Grammar {
  yield HEADER.length;
  const properties = `${shortString('product')}S${longString('RabbitMQ')}`;
  reply(encode(0, 'connection.start', '\0\x09', ...[properties, 'PLAIN AMQPLAIN', 'en_US'].map(longString)));
  yield* frame();
  reply(encode(0, 'connection.tune', integer(2_047, 2), integer(131_072, 4), integer(60, 2)));
  for (let next = yield* frame(); next; next = yield* frame()) {
    const { name, id, strings } = methodIn(next);
    if (name === 'connection.close-ok') return;
    if (name !== 'connection.open') continue;
    const text = `INTERNAL_ERROR - access to vhost '${strings[0]}' refused: vhost '${strings[0]}' is down`;
    reply(encode(0, 'connection.close', integer(INTERNAL_ERROR, 2), shortString(text.slice(0, 255)), integer(id, 4)));
  }
}
