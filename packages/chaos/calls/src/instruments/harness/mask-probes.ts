import { type Fact, STEP } from '../effects/facts.ts';
import { isAwaited, NotServed } from './entry.ts';
import type { Execution } from './execution.ts';
import type { Instruments } from './instruments.ts';
import { entryIn, firstSampleOf, type Reference } from './reference.ts';

// Some values vary in a case, although plain repeats of its entry all agree. Each probe here provokes one such difference without a
// fault, and resolves with the facts of runs that the masks have to treat as equal.

type Runs = readonly (readonly Fact[])[];

/** A case reads more often than a reference, and a read may change a stamp that `readsOf` does not know. @throws NotServed */
export async function probeReads({ deferral, stores }: Instruments, execution: Execution): Promise<Runs> {
  const reply = await execution.complete(0, true);
  if (reply.outcome !== 'accepted') throw new NotServed(reply);
  await deferral.finish();
  if (isAwaited(reply.entry)) await reply.untilShown?.();
  await stores.mark();
  return [await execution.observe(), await execution.observe()];
}

const countersIn = (facts: readonly Fact[]) =>
  facts.filter(({ fields }) => [...fields.keys()].some((path) => path.endsWith(STEP)));

/** A stamp from a sequence looks like a counter, until a request on another item comes between. Its gaps mean nothing. */
export async function probeSequences(
  { requester }: Instruments,
  plain: Reference,
  begin: () => Promise<Execution>,
): Promise<Runs | undefined> {
  const usual = countersIn(firstSampleOf(plain).facts);
  if (!plain.scenario.origin.makesItem || requester.gateBefore(entryIn(plain)) || usual.length === 0) return undefined;
  const late = await begin();
  const between = await begin();
  for (const execution of [between, late]) {
    await execution.fromNow();
    if ((await execution.complete(0, true)).outcome !== 'accepted') return undefined;
  }
  const found = countersIn(await late.observe());
  return usual.length === found.length ? [usual, found] : undefined;
}
