import type { Decoder, OpenCall, Session } from './session.ts';

/** Without a known framing, a call lasts from the caller's first byte to the dependency's next one. */
export function opaque(session: Session): Decoder {
  let call: OpenCall | undefined;
  return {
    fromCaller(bytes) {
      call ??= session.begin();
      session.wire.toDependency(bytes);
    },
    fromDependency(bytes) {
      session.respond(bytes, call === undefined ? [] : [{ call, purpose: 'unknown' }]);
      call = undefined;
    },
  };
}
