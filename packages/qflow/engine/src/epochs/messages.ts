import { decodeOrNull, encode } from '../codec/codec.ts';
import { list } from '../codec/composites.ts';
import { type Message, messageCodec } from '../consensus/messages.ts';
import { seal } from '../consensus/sealed-block.ts';
import type { Hash } from '../merkle/domain.ts';
import { type Closing, closingCodec } from './closing.ts';

/** As many as a peer that is behind is told of at a time; then it asks again. */
const greatestClosings = 32;
const closingsCodec = list(closingCodec, { atMost: greatestClosings });

/** The first of these, oldest first. */
export const writeClosings = (closings: readonly Closing[]): Uint8Array =>
  encode(closingsCodec, closings.slice(0, greatestClosings));

/** Null when it is something else. */
export const readClosings = (bytes: Uint8Array): readonly Closing[] | null => decodeOrNull(closingsCodec, bytes);

/** What consensus has to hear to make the last block of its epoch final, if it holds that: the others are empty. */
export function finalMessages(hash: Hash, { headers, certificate }: Closing): readonly Uint8Array[] {
  const codec = messageCodec(hash);
  const blocks = headers.slice(1).map((header) => seal(hash, header, []));
  const messages: Message[] = [{ type: 'certificates', certificates: [certificate] }];
  // One at a time, the last first: it asks for each as it comes by the one after it.
  messages.push(...blocks.toReversed().map((block): Message => ({ type: 'blocks', blocks: [block] })));
  return messages.map((message) => encode(codec, message));
}
