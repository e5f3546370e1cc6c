import { type CallStep, hasCall } from '../cases/steps.ts';
import { isOneOf, keyOf } from '../instruments/trace/call.ts';
import type { Occurrence } from './occurrence.ts';

const MOST_READS = 3;

/** The calls that explain a finding about timing, where its kind has named them. Undefined for any other finding. */
export function namedCallsOf({ violation, steps }: Occurrence): readonly [CallStep, remark: string][] | undefined {
  const calls = steps.filter(hasCall);
  // Its line is that of no call.
  if (violation.rule === 'early-job') return [];
  if (violation.rule === 'stale-replica')
    return calls
      .filter(({ call }) => isOneOf(call, violation.reads))
      .slice(0, MOST_READS)
      .map((step) => [step, 'This read goes to the replica, which lacks the write.']);
  if (violation.rule !== 'stale-read' || violation.eviction === undefined) return undefined;
  const key = keyOf(violation.eviction);
  const step = calls.findLast(({ lane, call }) => lane === 0 && keyOf(call) === key);
  return step && [[step, 'A changes the cache here, before its commit.']];
}
