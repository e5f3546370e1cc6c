import type { CallProtocol } from '@qflow/core';
import { protocolNamed, protocols } from './catalogue.ts';
import type { Protocol } from './protocol.ts';
import { framer } from './wire/framer.ts';
import { opaque } from './wire/opaque.ts';
import type { Decoder, Session } from './wire/session.ts';

function detect(speaker: Protocol['speaksFirst'], first: Buffer): CallProtocol {
  const known = protocols.find(({ speaksFirst, detects }) => speaksFirst === speaker && detects(first));
  if (known !== undefined || speaker === 'dependency') return known?.name ?? 'unknown';
  if (first.toString('latin1').startsWith('PRI * HTTP/2')) return 'http2';
  return first.toString('hex', 0, 2) === '1603' ? 'tls' : 'unknown';
}

function refusal({ wire }: Session, protocol: Protocol | undefined): Decoder {
  const grammar = protocol?.whileStarting?.(wire.toCaller);
  if (grammar === undefined) wire.end();
  const ignore = (): void => undefined;
  return { fromCaller: grammar ? framer(grammar, { onEnd: wire.end }) : ignore, fromDependency: ignore };
}

/** Counts the bytes of a connection, and decodes the protocol that its first ones show. */
export function decode(session: Session): Decoder {
  const { totals } = session.log;
  let decoder: Decoder | undefined;
  const start = (protocol: CallProtocol): Decoder => {
    // A client that has negotiated TLS before would take a plain response for a wrong configuration.
    if (session.tap?.isRefused)
      return refusal(session, totals.protocol === 'tls' ? undefined : protocolNamed(protocol));
    if (totals.protocol === null || totals.protocol === 'unknown') totals.protocol = protocol;
    return protocolNamed(protocol)?.decoder(session) ?? opaque(session, protocol);
  };
  return {
    fromCaller(bytes) {
      if (session.tap?.isDown) return session.tap.reset();
      totals.sentBytes += bytes.length;
      decoder ??= start(detect('caller', bytes));
      decoder.fromCaller(bytes);
    },
    fromDependency(bytes) {
      totals.receivedBytes += bytes.length;
      decoder ??= start(detect('dependency', bytes));
      decoder.fromDependency(bytes);
    },
  };
}
