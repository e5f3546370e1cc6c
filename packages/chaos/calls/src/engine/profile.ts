import type { Subject } from '../cases/subject.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import { callsOf, Sampler } from '../instruments/harness/sampler.ts';
import { hasData } from '../instruments/trace/call.ts';
import { repeatAfterRewind } from '../instruments/visibility/rewinds.ts';
import { survey } from '../instruments/visibility/survey.ts';
import type { Unseen } from '../instruments/visibility/unseen.ts';
import type { Context } from '../kinds/attempts/context.ts';
import { Verifier } from '../kinds/attempts/verifier.ts';
import { Untested } from '../plan/model/untested.ts';
import type { Source } from './source.ts';

/**
 * Verifies the origin of a subject, and takes its runs without a fault. Gives a context for each of its states.
 * @throws Untested where the source gives each entry a verdict of its own, and NotServed
 */
export async function* profile(instruments: Instruments, { budget, coverage }: Source, first: Subject) {
  await first.verify?.();
  const sampler = new Sampler(instruments, budget.sparesReads && !instruments.stores.hasCache, first.noise);
  const given = { ...instruments, sampler, budget };
  let verifier: Verifier | undefined;
  for (const subject of [first, ...(first.others ?? [])]) {
    const plain = await survey(given, subject.scenario, coverage && untested);
    if (coverage && !callsOf(plain).some(hasData)) throw new Untested({ cause: 'no-call' });
    verifier ??= await Verifier.after(given, plain);
    yield Object.freeze<Context>({ ...given, subject, plain, verifier });
  }
}

export function untested(unseen: Unseen): never {
  throw new Untested({ cause: 'unseen', unseen });
}

/** An expired token or a rate limit would let every case pass. @throws Untested */
export async function verifyReplay({ sampler, plain }: Context): Promise<void> {
  if (!plain.scenario.origin.isRewound) return;
  const { isWhole, replies } = await repeatAfterRewind(sampler, plain, await sampler.begin(plain.scenario));
  const { entry, response } = replies[0]!;
  if (!isWhole)
    throw new Untested({ cause: entry.kind === 'command' ? 'command-differs' : 'stopped-replaying', response });
}
