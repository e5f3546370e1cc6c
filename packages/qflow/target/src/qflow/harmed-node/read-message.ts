import { type Codec, decode, Malformed } from '@qflow/engine';

/** Null for a message of another part than the codec is for. */
export function readMessage<Message>(codec: Codec<Message>, bytes: Uint8Array): Message | null {
  try {
    return decode(codec, bytes);
  } catch (thrown) {
    if (thrown instanceof Malformed) {
      return null;
    }
    throw thrown;
  }
}
