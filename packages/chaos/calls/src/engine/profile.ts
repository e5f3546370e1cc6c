import { type Subject, titleOf } from '../cases/subject.ts';
import type { CaseLog } from '../instruments/harness/case-log.ts';
import { NotServed } from '../instruments/harness/entry.ts';
import type { Instruments } from '../instruments/harness/instruments.ts';
import type { Reference } from '../instruments/harness/reference.ts';
import { callsOf } from '../instruments/harness/reference.ts';
import { Sampler } from '../instruments/harness/sampler.ts';
import { hasData } from '../instruments/trace/call.ts';
import { repeatAfterRewind } from '../instruments/visibility/rewinds.ts';
import { survey } from '../instruments/visibility/survey.ts';
import type { Unseen } from '../instruments/visibility/unseen.ts';
import type { Context } from '../kinds/attempts/context.ts';
import { Verifier } from '../kinds/attempts/verifier.ts';
import { Untested } from '../plan/model/untested.ts';
import type { Coverage } from './coverage.ts';
import type { Source } from './source.ts';

/**
 * Verifies the origin of a subject, and takes its runs without a fault. Gives a context for each of its states.
 * @throws Untested where the source gives each entry a verdict of its own, and NotServed
 */
export async function* profile(instruments: Instruments, { budget, coverage }: Source, first: Subject) {
  const sampler = new Sampler(instruments, budget.sparesReads && !instruments.stores.hasCache, first.noise);
  const begun = await verified(first, sampler);
  const log = logAbout(instruments.log, coverage, [first]);
  for (const { what, why } of first.missed ?? []) log.miss(what, why);
  const given = { ...instruments, log, sampler, budget };
  let verifier: Verifier | undefined;
  for (const subject of [first, ...(first.others ?? [])]) {
    const plain = await survey(given, subject.scenario, coverage && untested, subject === first ? begun : undefined);
    if (coverage && !callsOf(plain).some(hasData)) throw new Untested({ cause: 'no-call' });
    verifier ??= await Verifier.after(given, plain);
    yield Object.freeze<Context>({ ...given, subject, plain, verifier });
  }
}

/** The log for the cases of these subjects. */
export const logAbout = (log: CaseLog, coverage: Coverage | undefined, subjects: readonly Subject[]): CaseLog =>
  log.about({
    entries: subjects.map(({ name }) => name),
    onMiss(what) {
      for (const subject of subjects) coverage?.markMissing(titleOf(subject), what);
    },
  });

/** Resolves with the reference that has verified the subject, if one has. */
async function verified(subject: Subject, sampler: Sampler): Promise<Reference | undefined> {
  if (subject.isVerifiedBy !== undefined) {
    try {
      const first = await sampler.reference(subject.scenario, [0], 1);
      if (subject.isVerifiedBy(first)) return first;
    } catch (thrown) {
      // The whole control names the cause.
      if (!(thrown instanceof NotServed)) throw thrown;
    }
  }
  await subject.verify?.();
  return undefined;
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
