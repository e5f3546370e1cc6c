import type { Grammar } from '../wire/framer.ts';
import type { Decoder, Session } from '../wire/session.ts';
import { housekeeping } from '../wire/tapped-connection.ts';
import { Channel } from './channel.ts';
import { type Frame, frame, frameTypes, HEADER, methodIn } from './frames.ts';

/** Hands each frame to its channel. Heartbeats pass, and are no calls. */
export function decoder(session: Session): Decoder {
  const { tap } = session;
  const channels = new Map<number, Channel>();
  const login = session.begin(true);
  if (tap) tap.isMultiplexed = true;

  function channelOf({ channel }: Frame): Channel {
    if (!channels.has(channel)) channels.set(channel, new Channel(session, channel));
    return channels.get(channel)!;
  }

  function close({ channel }: Frame): void {
    channels.get(channel)?.close();
    channels.delete(channel);
  }

  function fromCaller(next: Frame): void {
    const method = methodIn(next);
    // The broker has discarded all that came between its close and this response.
    if (method.name === 'channel.close-ok') close(next);
    else channelOf(next).fromCaller(method);
  }

  function fromBroker(next: Frame): void {
    const method = methodIn(next);
    if (method.name === 'connection.open-ok') session.settle(login, () => ({ outcome: 'ok' }), 'setup');
    else if (method.name === 'channel.close' || method.name === 'channel.close-ok') close(next);
    else channelOf(next).fromBroker(method);
  }

  function* requests(): Grammar {
    yield HEADER.length;
    session.describe(login, () => housekeeping('amqp', 'connect'));
    for (let next = yield* frame(); next; next = yield* frame()) {
      if (next.type === frameTypes.method) fromCaller(next);
      else if (next.type !== frameTypes.heartbeat) channelOf(next).content(next);
      tap?.requests.pass();
    }
  }

  function* responses(): Grammar {
    for (let next = yield* frame(); next; next = yield* frame()) {
      if (next.type === frameTypes.method) fromBroker(next);
      tap?.responses.pass();
    }
  }

  return session.decoder(requests(), responses());
}
