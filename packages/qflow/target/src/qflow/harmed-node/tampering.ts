import {
  type BlockMessage,
  type Certificate,
  decodeOrNull,
  encode,
  type Message,
  messageCodec,
  type SealedBlock,
} from '@qflow/engine';
import type { Digest, Json } from '@qflow/ports';

/** A message as a Byzantine node sends it instead of the one that it was told to send. */
export interface Tampered {
  readonly bytes: Uint8Array;
  /** Kind of the message. */
  readonly type: Message['type'] | BlockMessage['type'] | 'closings' | 'leg';
  /** What was altered. */
  readonly how:
    | 'statement'
    | 'signer'
    | 'signature'
    | 'block'
    | 'length'
    | 'contrary'
    | 'client'
    | 'accusation'
    | 'seats'
    | 'history'
    | 'part';
  /**
   * `on-receipt`: nobody can take it in without noticing. `when-combined`: shares are checked only once they are needed.
   * `when-compared`: the receiver hears the contrary, too. `to-others`: they do, and the receiver does not. `perhaps`: it
   * may be as good as what it was.
   */
  readonly shows: 'on-receipt' | 'when-combined' | 'when-compared' | 'to-others' | 'perhaps';
  /** What no quorum ever said. */
  readonly claims?: { readonly kind: string; readonly view: number; readonly digest: string };
}

/** So far ahead that no run gets there: who does not check the signature believes it. */
const farAheadViews = 10_000;

/**
 * Alters one message of consensus so that it stays well-formed where that is a lie worth telling: a certificate of a view
 * far ahead, a vote in another's name, a share that is none, a block with other requests. Of what nobody signs, it cuts a
 * byte off: requests of clients carry no signature, so a Byzantine node could send any of its own, and nobody would be lied to about
 * who says it.
 * @param drawn a whole number that decides what is altered
 * @returns null for messages that are not of consensus
 */
export function tampered(hash: (bytes: Uint8Array) => Digest, bytes: Uint8Array, drawn: number): Tampered | null {
  const codec = messageCodec(hash);
  const message = decodeOrNull(codec, bytes);
  if (message === null) {
    return null;
  }
  const { type } = message;
  const lie = alter(message, drawn);
  return lie === null
    ? { bytes: bytes.slice(0, -1), type, how: 'length', shows: 'on-receipt' }
    : { shows: 'on-receipt', ...lie.tells, type, bytes: encode(codec, lie.message) };
}

interface Lie {
  readonly message: Message;
  readonly tells: Pick<Tampered, 'how' | 'claims'> & Partial<Pick<Tampered, 'shows'>>;
}

function alter(message: Message, drawn: number): Lie | null {
  const isEven = drawn % 2 === 0;
  switch (message.type) {
    case 'vote': {
      const { share } = message.vote;
      if (isEven) {
        const index = share.index === 0 ? 1 : share.index - 1;
        return {
          message: { ...message, vote: { ...message.vote, share: { ...share, index } } },
          tells: { how: 'signer' },
        };
      }
      const signature = flipped(share.signature, drawn);
      const vote = { ...message.vote, share: { ...share, signature } };
      return { message: { ...message, vote }, tells: { how: 'signature', shows: 'when-combined' } };
    }
    case 'propose':
    case 'ahead': {
      if (message.justify.length > 0 && isEven) {
        const { certificates, claims } = withForgery(message.justify, drawn);
        return { message: { ...message, justify: certificates }, tells: { how: 'statement', claims } };
      }
      return { message: { ...message, block: withOtherBytes(message.block) }, tells: { how: 'block' } };
    }
    case 'outline': {
      const requestsRoot = flipped(message.header.requestsRoot, drawn);
      return { message: { ...message, header: { ...message.header, requestsRoot } }, tells: { how: 'block' } };
    }
    case 'blocks': {
      const [first, ...others] = message.blocks;
      return first === undefined
        ? null
        : { message: { ...message, blocks: [withOtherBytes(first), ...others] }, tells: { how: 'block' } };
    }
    case 'certificates': {
      if (message.certificates.length === 0) {
        return null;
      }
      const { certificates, claims } = withForgery(message.certificates, drawn);
      return { message: { ...message, certificates }, tells: { how: 'statement', claims } };
    }
    case 'status': {
      const kinds = (['finalized', 'notarized', 'nullified'] as const).filter((kind) => message[kind] !== null);
      const kind = kinds[drawn % Math.max(1, kinds.length)];
      const certificate = kind === undefined ? null : message[kind];
      if (kind === undefined || certificate === null) {
        return null;
      }
      const forged = forge(certificate);
      return { message: { ...message, [kind]: forged }, tells: { how: 'statement', claims: claimsOf(forged) } };
    }
    default:
      return null;
  }
}

function withForgery(certificates: readonly Certificate[], drawn: number) {
  const place = drawn % certificates.length;
  const forged = forge(certificates[place] as Certificate);
  return { certificates: certificates.with(place, forged), claims: claimsOf(forged) };
}

/** The same signature under another statement. */
export const forge = (certificate: Certificate): Certificate => ({
  ...certificate,
  view: certificate.view + farAheadViews,
});

export const claimsOf = ({ kind, view, digest }: Certificate) => ({
  kind,
  view,
  digest: Buffer.from(digest).toString('hex'),
});

/** Its header names other requests than those that come with it. */
const withOtherBytes = (block: SealedBlock): SealedBlock => ({
  ...block,
  bytes: Uint8Array.from(block.bytes, (byte, place) => (place === block.bytes.length - 1 ? byte ^ 1 : byte)),
});

function flipped(bytes: Uint8Array, drawn: number): Uint8Array {
  const changed = Uint8Array.from(bytes);
  changed[drawn % changed.length]! ^= 1;
  return changed;
}

/** As it stands in the Byzantine node's trace. */
export const tellingOf = ({ type, how, shows, claims }: Tampered): { readonly [field: string]: Json } => ({
  type,
  how,
  shows,
  ...(claims === undefined ? {} : { claims }),
});
