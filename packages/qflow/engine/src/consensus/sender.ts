import type { NodeIndex, Ports } from '@qflow/ports';
import type { Encodings } from './encodings.ts';
import type { Ahead, Message, Propose } from './messages.ts';
import { outlinedFromBytes, outlineOf } from './outlined.ts';
import type { Core } from './state.ts';
import { trafficOf } from './traffic.ts';

/** Puts the messages of consensus on the network. */
export function createSender<State>(core: Core<State>, ports: Ports, encodings: Encodings) {
  const { configuration } = core;
  const peers = Array.from({ length: configuration.validators }, (_, index) => index).filter(
    (index) => index !== configuration.self,
  );

  const sendTo = (to: readonly NodeIndex[], message: Message, isAwaited = false): void => {
    const bytes = encodings.message(message);
    for (const peer of to) {
      ports.network.send(peer, bytes, trafficOf(message, bytes.length, isAwaited));
    }
  };

  const sendHalfway = (to: readonly NodeIndex[], message: Propose | Ahead): void => {
    const isLarge = message.block.bytes.length >= (configuration.limits.outlinedFromBytes ?? outlinedFromBytes);
    const bytes = encodings.message(isLarge ? outlineOf(ports.crypto.hash, message) : message);
    const half = Math.ceil(to.length / 2);
    const send = (peer: NodeIndex): void => ports.network.send(peer, bytes, 'consensus');
    to.slice(0, half).forEach(send);
    const { view, height } = message.block.header;
    ports.trace.emit('proposal-half-sent', { view, height, digest: message.block.key });
    to.slice(half).forEach(send);
  };

  return { peers, sendTo, sendHalfway };
}
