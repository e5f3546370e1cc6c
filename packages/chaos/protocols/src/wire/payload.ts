import type { CallProtocol } from '@qflow/core';
import { framer, type Grammar } from './framer.ts';

/** Skips the body of one frame. */
type Skip = (length: number, isPayload: boolean) => Grammar;

const APPLICATION_DATA = 23;
/** TLS 1.3 disguises these as application data, and only their lengths tell (RFC 8446, sections 4.4.4, 5.2 and 6). */
const lengths = { alert: 19, finished: [53, 69] };

function* tls(skip: Skip, isOfCaller: boolean): Grammar {
  for (let mayBeFinished = isOfCaller; ;) {
    const header = Buffer.from(yield 5, 'latin1');
    if (header[1] !== 3) return;
    const [isData, length] = [header[0] === APPLICATION_DATA, header.readUInt16BE(3)];
    const isDisguised =
      (isOfCaller && length === lengths.alert) || (mayBeFinished && lengths.finished.includes(length));
    mayBeFinished &&= !isData;
    yield* skip(length, isData && !isDisguised);
  }
}

/** The caller starts with a preface. The types 0 and 1 are DATA and HEADERS (RFC 9113, sections 3.4 and 6). */
function* http2(skip: Skip, isOfCaller: boolean): Grammar {
  if (isOfCaller) yield 24;
  for (;;) {
    const header = Buffer.from(yield 9, 'latin1');
    yield* skip(header.readUIntBE(0, 3), header[3]! <= 1);
  }
}

const grammars: Partial<Record<CallProtocol, typeof tls>> = { tls, http2 };

/** Tells for each read of one direction whether it has more than handshakes, pings and flow control. */
export function payloadDetector(protocol: CallProtocol, isOfCaller: boolean): (bytes: Buffer) => boolean {
  let [isInPayload, hasPayload] = [false, false];
  const grammar = grammars[protocol]?.(function* (length, isPayload) {
    isInPayload = isPayload;
    yield length;
    isInPayload = false;
  }, isOfCaller);
  if (grammar === undefined) return () => true;
  const parse = framer(grammar, { onPiece: () => (hasPayload ||= isInPayload), onEnd: () => (isInPayload = true) });
  return (bytes) => {
    hasPayload = false;
    parse(bytes);
    return hasPayload;
  };
}
