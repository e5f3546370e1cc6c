import { hex } from '../consensus/digest.ts';
import { type Executor, trace, type Work } from './executor-state.ts';
import { legDigest, legStatementBytes } from './leg.ts';
import type { LegShare } from './leg-message.ts';
import { type LegSigning, signLeg } from './leg-signature.ts';
import { countShare, keyOf } from './share-groups.ts';
import type { Claim, StepResult } from './step-result.ts';

/** Signs what this node computed, or that it could not, and tells the others. */
export function attest(
  executor: Executor,
  work: Work,
  claim: Claim,
  results: readonly StepResult[],
  signing: LegSigning = usualSigning(executor),
): void {
  const { crypto, configuration } = executor;
  const { execution, entry } = work;
  const digest = legDigest(crypto.hash, results);
  const said = { execution, before: entry.checkpoint, claim, steps: results.length, digest };
  const key = keyOf({ type: signing, ...said });
  if (work.signed.some((signed) => signed.key === key)) {
    return;
  }
  const share = signLeg(crypto, signing, legStatementBytes(configuration, said));
  const message: LegShare = { type: signing, ...said, share };
  const leg = entry.execution.leg;
  trace(executor, 'attested', { execution, leg, claim, digest: hex(digest), steps: results.length });
  work.signed.push({ key, results, message });
  countShare(work, message);
  executor.effects.push({ type: 'broadcast', message });
  work.resendAtMs = executor.nowMs + executor.resendMs;
}

const usualSigning = ({ crypto }: Executor): LegSigning =>
  crypto.voters !== undefined ? 'leg-signature' : 'leg-share';

/** Where a peer signs with its share, this node does so too: a certificate cannot mix shares and signatures. */
export function attestAsOthersDo(executor: Executor, work: Work): void {
  for (const [key, group] of [...work.groups]) {
    if (group.type === 'leg-share' && !work.signed.some((signed) => signed.key === key)) {
      const signature = keyOf({ ...group, type: 'leg-signature' });
      const same = work.signed.find((signed) => signed.key === signature);
      if (same !== undefined) {
        attest(executor, work, group.claim, same.results, 'leg-share');
      }
    }
  }
}

/** Messages may be lost. */
export function attestAgain(executor: Executor, work: Work): void {
  for (const { message } of work.signed) {
    executor.effects.push({ type: 'broadcast', message });
  }
  work.resendAtMs = executor.nowMs + executor.resendMs;
}
