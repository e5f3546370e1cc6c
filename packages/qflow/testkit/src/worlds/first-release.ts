import { decode, decodeRequest, encode, type Message, messageCodec } from '@qflow/engine';
import type { NodeIndex, Ports } from '@qflow/ports';

/** What a question of this engine has more than one of the first release. */
const newer = 2 ** 35;
const lowest = 2;

/**
 * The ports of a node of the first release, as its peers see it: it asks by small numbers, votes with shares alone, and knows no
 * message or request that came later. `onUnknown` hears of any that it gets. It takes its peers for nodes of the first release, too.
 */
export function firstRelease(ports: Ports, onUnknown: (message: { readonly type: string }) => void): Ports {
  const { voters: _, ...crypto } = ports.crypto;
  const codec = messageCodec(crypto.hash);
  const newerPeers = new Set<NodeIndex>();
  const read = (bytes: Uint8Array): Message | null => (bytes[0]! < firstOtherTag ? decode(codec, bytes) : null);
  return {
    ...ports,
    crypto,
    network: {
      ...ports.network,
      send(to, bytes, traffic) {
        const message = read(bytes);
        if (message?.type !== 'status') {
          ports.network.send(to, bytes, traffic);
          return;
        }
        const question = message.question >= newer ? message.question - newer + lowest : message.question;
        const isRepeated = message.answers >= lowest && newerPeers.has(to);
        const answers = isRepeated ? message.answers + newer - lowest : message.answers;
        ports.network.send(to, encode(codec, { ...message, question, answers }), traffic);
      },
      listen: (listener) =>
        ports.network.listen({
          ...listener,
          onMessage(from, bytes) {
            const message = read(bytes);
            if (bytes[0] === legSignatureTag) {
              onUnknown({ type: 'leg-signature' });
              return;
            }
            if (message !== null && isLater(message)) {
              onUnknown(message);
              return;
            }
            if (message?.type !== 'status') {
              listener.onMessage(from, bytes);
              return;
            }
            if (message.question >= newer) {
              newerPeers.add(from);
            }
            const question = message.question >= newer ? message.question - newer + lowest : message.question;
            const answers = message.answers >= lowest ? message.answers + newer - lowest : message.answers;
            listener.onMessage(from, encode(codec, { ...message, question, answers }));
          },
        }),
    },
  };
}

/** Messages about flows, documents and broadcast begin from here on. */
const firstOtherTag = 64;
/** Of what an executor signs with its own key. */
const legSignatureTag = 65;
/** More than the group's ideal signature has, and less than those of two executors. */
const legProofBytes = 32;

function isLater(message: Message): boolean {
  switch (message.type) {
    case 'ahead':
    case 'outline':
      return true;
    case 'vote':
    case 'heard':
      return message.vote.signedBy !== undefined;
    case 'propose':
      return (
        [message.vote, ...message.justify].some(({ signedBy }) => signedBy !== undefined) ||
        message.block.block.requests.some(isLaterRequest)
      );
    case 'submit':
      return message.requests.some(isLaterRequest);
    case 'certificates':
      return message.certificates.some(({ signedBy }) => signedBy !== undefined);
    case 'status':
      return [message.finalized, message.notarized, message.nullified, ...message.votes].some(
        (said) => said !== null && said.signedBy !== undefined,
      );
    default:
      return false;
  }
}

function isLaterRequest(bytes: Uint8Array): boolean {
  const { operation } = decodeRequest(bytes);
  return (
    operation.kind === 'accuse' ||
    operation.kind === 'revise' ||
    (operation.kind === 'commit-leg' && operation.proof.length > legProofBytes)
  );
}
