import { areEqual, storedIn } from '../effects/compare.ts';
import { nameOfFact } from '../effects/facts.ts';
import type { Execution } from '../harness/execution.ts';
import type { Reference } from '../harness/reference.ts';
import { callsOf, replyIn, traceIn } from '../harness/reference.ts';
import type { Sampler } from '../harness/sampler.ts';
import { hasData, isOneOf } from '../trace/call.ts';

/**
 * No rewind reaches the memory of a server, so cases on rewound data count only if a reference still repeats after them.
 * `isWhole`: its entries end as usual, and change each table. `isExact`: they also make each call, and leave the same lines.
 */
export async function repeatAfterRewind(sampler: Sampler, reference: Reference, execution: Execution) {
  const { order } = reference;
  const sample = await sampler.repeat(reference, execution);
  const { facts, replies } = sample;
  const usual = sampler.effectOf(reference);
  const isWhole =
    order.every((lane) => replies[lane]?.outcome === replyIn(reference, lane).outcome) &&
    storedIn(usual).every(({ name, fact }) => fact.expires || facts.some((one) => nameOfFact(one) === name));
  const isAlike = (lane: number): boolean =>
    replies[lane]?.code === replyIn(reference, lane).code &&
    callsOf(reference, lane).every((call) => !hasData(call) || isOneOf(call, traceIn(sample, lane)));
  return { replies, isWhole, isExact: isWhole && order.every(isAlike) && areEqual(usual, sampler.linesOf(facts)) };
}
