import type { Occurrence } from '../findings/occurrence.ts';
import { isAmong } from '../instruments/trace/call.ts';
import { areInOneTransaction, type Candidate, isSql, transactionAround } from './candidate.ts';

/** One transaction around the writes of a request that fails halfway. It closes every gap between their commits. */
export function candidatesOfFault({ violation, requests = [], subject }: Occurrence): readonly Candidate[] {
  const [request] = requests;
  if (request === undefined || !['half-done', 'stuck-retry'].includes(violation.rule)) return [];
  // A stamp, such as the last visit of a user, is mostly written long before the handler.
  const stamps = subject?.noise?.stamps.map(({ table }) => table) ?? [];
  const damaged = 'left' in violation ? violation.left.map(({ fact }) => fact.subject) : [];
  const writes = request.calls.filter((call) => isSql(call) && call.kind === 'write' && !call.isOfJob);
  const first = writes.find((call) => call.writes.some((one) => !isAmong(one, stamps) || isAmong(one, damaged)));
  const last = writes.at(-1);
  if (first === undefined || last === undefined || first === last || areInOneTransaction(request, first, last))
    return [];
  return [{ name: 'transaction', changes: [{ ...transactionAround(request, 0, first, last), mayShrink: true }] }];
}
