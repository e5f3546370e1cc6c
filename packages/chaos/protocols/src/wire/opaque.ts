import type { CallProtocol } from '@qflow/core';
import { payloadDetector } from './payload.ts';
import type { Decoder, OpenCall, Session } from './session.ts';
import type { TappedConnection, Trace } from './tapped-connection.ts';

/** Without a known framing, a call is one turn: it lasts from the caller's first byte to the dependency's next one. */
export function opaque(session: Session, protocol: CallProtocol): Decoder {
  const turns = session.tap && tappedTurns(session.tap, protocol);
  let call: OpenCall | undefined;
  return {
    fromCaller(bytes) {
      call ??= session.begin();
      if (turns) turns.send(bytes);
      else session.wire.toDependency(bytes);
    },
    fromDependency(bytes) {
      session.respond(turns?.receive(bytes) ?? bytes, call === undefined ? [] : [{ call, purpose: 'unknown' }]);
      call = undefined;
    },
  };
}

/** Nothing tells whether a turn writes, so none counts as durable. Its bytes and its size vary, so all have one shape. */
function tappedTurns(tap: TappedConnection, protocol: CallProtocol) {
  const [isRequest, isResponse] = [payloadDetector(protocol, true), payloadDetector(protocol, false)];
  const turn = { protocol, shape: 'a turn of bytes', kind: 'read', touches: [], writes: [] } as const;
  let trace: Trace | undefined;
  return {
    send(bytes: Buffer): void {
      tap.requests.add(bytes);
      if (isRequest(bytes)) trace ??= tap.begin({ mayWrite: true, cannotFail: true, ...turn });
      tap.requests.pass();
      tap.sendRequests();
    },
    receive(bytes: Buffer): Buffer {
      tap.responses.add(bytes);
      if (isResponse(bytes) && trace && !tap.requests.isHeld) {
        tap.end(trace, { outcome: 'ok' });
        trace = undefined;
      }
      tap.responses.pass();
      return tap.takeResponses();
    },
  };
}
