import type { Grammar } from '../wire/framer.ts';
import { bson, type Document, documentIn, listIn, loadBson } from './bson.ts';
import { bodyOf, encode, headOf, message, nameOf, replyTo } from './messages.ts';

export const isHello = (command: Document): boolean =>
  /^(hello|ismaster)$/i.test(nameOf(documentIn(command.$query ?? command)));

/**
 * A reply to hello that keeps the driver in sight. It accepts no compression, and the proxy is the only member of its replica set.
 * @param hidesPeers also where the set has other members, which a driver would need for a failover
 */
export function keptInSight(bytes: Buffer, address: string | undefined, hidesPeers: boolean): Buffer {
  const { compression, ...reply } = bodyOf(bytes, { promoteValues: false }) ?? {};
  const { hosts, passives, arbiters, primary, me, ...rest } = reply;
  const members = [hosts, passives, arbiters].flatMap(listIn);
  if (address !== undefined && members.some((one) => one !== address) && (hidesPeers || members.length === 1)) {
    const alone = { hosts: [address], me: address, ...(primary === me && { primary: address }) };
    return encode({ ...alone, ...rest }, headOf(bytes));
  }
  return listIn(compression).length > 0 ? encode(reply, headOf(bytes)) : bytes;
}

/** A member that has not loaded the configuration of its replica set yet. */
export function* whileStarting(reply: (bytes: Buffer) => void): Grammar {
  for (;;) {
    const bytes = yield* message();
    if (bytes === undefined) return;
    const head = headOf(bytes);
    if (!head.hasMore) void loadBson().then(() => reply(replyTo(head, ofStartingMember(bodyOf(bytes) ?? {}))));
  }
}

function ofStartingMember(command: Document): Document {
  if (!isHello(command)) {
    const errmsg = 'node is not in primary or recovering state';
    return { ok: new bson.Double(0), errmsg, code: 13_436, codeName: 'NotPrimaryOrSecondary' };
  }
  return {
    ismaster: false,
    isWritablePrimary: false,
    secondary: false,
    isreplicaset: true,
    maxBsonObjectSize: 2 ** 24,
    maxMessageSizeBytes: 48_000_000,
    maxWriteBatchSize: 100_000,
    logicalSessionTimeoutMinutes: 30,
    minWireVersion: 0,
    maxWireVersion: 21,
    ok: new bson.Double(1),
  };
}
