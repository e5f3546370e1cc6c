import type { NodeIndex, Ports } from '@qflow/ports';
import type { Encodings } from './encodings.ts';
import type { Ahead, Message, Propose } from './messages.ts';
import { outlinedFromBytes, outlineOf } from './outlined.ts';
import type { Core } from './state.ts';
import { trafficOf } from './traffic.ts';

/** Puts the messages of consensus on the network, each in the form that its peer knows. */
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
    const knowsOutlines = (peer: NodeIndex): boolean => isLarge && core.outlining.has(peer);
    const outline = to.some(knowsOutlines) ? encodings.message(outlineOf(ports.crypto.hash, message)) : null;
    const whole = outline === null || !to.every(knowsOutlines) ? encodings.message(message) : null;
    const half = Math.ceil(to.length / 2);
    const send = (peer: NodeIndex): void =>
      ports.network.send(peer, (knowsOutlines(peer) ? outline : whole)!, 'consensus');
    to.slice(0, half).forEach(send);
    const { view, height } = message.block.header;
    ports.trace.emit('proposal-half-sent', { view, height, digest: message.block.key });
    to.slice(half).forEach(send);
  };

  return { peers, sendTo, sendHalfway };
}
