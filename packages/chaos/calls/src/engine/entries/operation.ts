import { allHolesOf, canSend, type ItemOperation, sendSingle, showsPromised, type Use } from '@qflow/systems';
import type { Entry, OperationEntry, Reply } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { httpStatus } from './http.ts';
import { tokensIn } from './tokens.ts';

/** A written operation, or its read. Its placeholders take the fields of an item. */
export interface ItemEntry extends OperationEntry {
  readonly operation: ItemOperation;
  /** `shared`: that of the first entry. `existing`: that of the item's last operation. Absent: its own. */
  readonly key?: 'shared' | 'existing';
  readonly value?: 'shared';
}

export interface OperationReply extends Reply {
  readonly use: Use;
  /** It has every field that later requests take. */
  readonly isWhole: boolean;
  readonly count: number;
}

/** @param reply of an `ItemEntry` */
export const useIn = (reply: Reply): Use => (reply as OperationReply).use;

type Request = 'write' | 'read' | 'count';

/** The second lane goes to the second server, where there is one. */
async function exchange({ application, run, requester }: Instruments, use: Use, request: Request, lane = 0) {
  const { servers, timeoutMs: withinMs, foreignReads } = requester;
  const reply = await sendSingle(application, run, { use, request, withinMs, to: servers[lane % servers.length]! });
  if (request !== 'read' || reply.kind !== 'accepted') return reply;
  const { subject, read } = use.operation;
  const { item } = reply.use;
  const address = allHolesOf(read).map((hole) => item.fields[hole] ?? item.fields[`${subject}:${hole}`]);
  foreignReads.note(subject, address.join('\n'), JSON.stringify(item), reply.body);
  return reply;
}

export async function sendUse(
  instruments: Instruments,
  entry: Entry,
  given: Use,
  request: Request,
  lane = 0,
): Promise<OperationReply> {
  const { kind, status, body, use, outcome } = await exchange(instruments, given, request, lane);
  return {
    outcome: kind === 'accepted' || kind === 'refused' ? kind : 'unknown',
    entry,
    body,
    use,
    hasToken: kind === 'accepted' && tokensIn(body).length > 0,
    isWhole: outcome.type === 'ok',
    count: Number(outcome.exchange?.count ?? 0),
    request: String(outcome.exchange?.request),
    response: String(outcome.exchange?.response),
    untilShown: () => untilShown(instruments, use),
    ...(canSend(use, 'read') && { progress: () => progressOf(instruments, use) }),
    ...httpStatus(status, kind === 'silent'),
  };
}

async function progressOf(instruments: Instruments, use: Use) {
  const reply = await exchange(instruments, use, 'read');
  const isPromised = use.operation.becomes === undefined || showsPromised(reply, 'read');
  return { body: reply.body, isPromised, ...httpStatus(reply.status) };
}

async function untilShown(instruments: Instruments, use: Use): Promise<boolean> {
  const { recorder, requester, deferral } = instruments;
  const shows = async (request: 'read' | 'count') =>
    !canSend(use, request) || showsPromised(await requester.send(() => exchange(instruments, use, request)), request);
  let looks = 0;
  async function look(): Promise<boolean> {
    looks += 1;
    return (await Promise.all([shows('read'), shows('count')])).every(Boolean);
  }
  await deferral.finish();
  await recorder.until('read', look, requester.withinMs, `the read to show ${use.operation.name}`);
  return looks > 1;
}
