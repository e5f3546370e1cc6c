import { inspect } from 'node:util';
import { clipped, type Grammar, MAX_TEXT } from '../wire/framer.ts';
import type { Purpose } from '../wire/response-loss.ts';
import type { Completed, Decoder, Session } from '../wire/session.ts';
import { bson, type Document, documentIn, listIn, loadBson } from './bson.ts';
import { isHello, keptInSight } from './hello.ts';
import { bodyOf, type Head, headOf, message } from './messages.ts';
import { isOfTransaction } from './sessions.ts';
import { describeCommand } from './shape.ts';
import { mongodbTrace, type OnReply } from './trace.ts';

interface Pending {
  /** Absent for a heartbeat, and after the first of several replies. */
  open?: (Completed & { readonly onReply: OnReply | undefined }) | undefined;
  /** Its reply may name addresses or compressors. */
  readonly isEdited: boolean;
}

/** The first connection of a process waits for the library. */
export function decoder(session: Session): Decoder {
  if (bson !== undefined) return decodeCommands(session);
  const loading = loadBson().then(() => decodeCommands(session));
  return {
    fromCaller: (bytes) => void loading.then(({ fromCaller }) => fromCaller(bytes)),
    fromDependency: (bytes) => void loading.then(({ fromDependency }) => fromDependency(bytes)),
  };
}

/** Each command is a call. Heartbeats are none: the server keeps them waiting, and no request depends on them. */
function decodeCommands(session: Session): Decoder {
  const { tap, wire } = session;
  const trace = tap && mongodbTrace(session, tap);
  const pending: Pending[] = [];
  let topologyVersion: unknown;

  function begin(head: Head, command: Document): NonNullable<Pending['open']> {
    const { kind, shape } = describeCommand(command).description;
    const commits = kind === 'commit' || (kind === 'write' && !isOfTransaction(command));
    const purpose: Purpose = kind === 'housekeeping' ? 'setup' : commits ? 'write' : 'read';
    const call = session.begin(purpose === 'setup');
    session.identify(call, shape, argumentsOf(command));
    return { call, purpose, onReply: trace?.follow(call, head, command) };
  }

  function* requests(): Grammar {
    for (let isFirst = true; ; isFirst = false) {
      const bytes = yield* message();
      const body = bytes && bodyOf(bytes);
      // The members of a replica set make no calls for a request.
      if (bytes === undefined || body === undefined || 'internalClient' in body) return;
      const [head, command] = [headOf(bytes), documentIn(body.$query ?? body)];
      const open = isHello(command) && !isFirst ? undefined : begin(head, command);
      tap?.requests.pass();
      if (!head.hasMore) {
        const mayLeadAway = wire.address !== undefined || listIn(command.compression).length > 0;
        pending.push({ open, isEdited: isHello(command) && mayLeadAway });
      } else if (open) {
        session.settle(open.call, () => open.onReply!({ ok: 1 }));
        session.end(open.call, 'ok');
      }
    }
  }

  function* replies(): Grammar {
    for (;;) {
      const bytes = yield* message(tap !== undefined);
      const reply = tap ? bytes && bodyOf(bytes) : {};
      const [next] = pending;
      if (bytes === undefined || reply === undefined || next === undefined) return;
      const { open } = next;
      topologyVersion = reply.topologyVersion ?? topologyVersion;
      if (open) session.settle(open.call, () => open.onReply!(reply, topologyVersion), open.purpose);
      tap?.responses.pass();
      if (headOf(bytes).hasMore) next.open = undefined;
      else pending.shift();
    }
  }

  const { fromCaller, fromDependency } = session.decoder(requests(), replies());
  let unsent: Buffer = Buffer.alloc(0);
  return {
    fromCaller(bytes) {
      trace?.beforeRequests();
      fromCaller(bytes);
    },
    fromDependency(bytes) {
      unsent = unsent.length === 0 ? bytes : Buffer.concat([unsent, bytes]);
      while (pending[0]?.isEdited) {
        if (unsent.length < 4) return;
        const size = unsent.readUInt32LE(0);
        if (size === 0 || size > MAX_TEXT) pending[0] = { ...pending[0], isEdited: false };
        else if (unsent.length < size) return;
        else {
          fromDependency(keptInSight(unsent.subarray(0, size), wire.address, tap !== undefined));
          unsent = unsent.subarray(size);
        }
      }
      if (unsent.length > 0) fromDependency(unsent);
      unsent = Buffer.alloc(0);
    },
  };
}

/** Equal for the attempts of one call. Only its session tells one commit from another. */
function argumentsOf({
  lsid,
  txnNumber,
  $clusterTime,
  maxTimeMS,
  readConcern,
  writeConcern,
  ...own
}: Document): string {
  const ends = 'commitTransaction' in own || 'abortTransaction' in own;
  return clipped(inspect(ends ? [lsid, txnNumber] : own, { depth: 8, breakLength: Number.POSITIVE_INFINITY }));
}
