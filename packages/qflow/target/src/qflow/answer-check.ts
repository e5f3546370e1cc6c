import { type AnswerProof, type Request, type Result, type Seats, verifyAnswer } from '@qflow/engine';
import type { GroupKey, Verifier } from '@qflow/ports';

/** Whose signatures count: those of this cluster in this generation. */
export interface Place {
  readonly cluster: string;
  readonly epoch: number;
}

/** Why an answer is forged, or null when a quorum of the cluster stands behind it. */
export type AnswerCheck = (request: Request, result: Result, proof: AnswerProof) => string | null;

/** An epoch whose keys clients know. */
export interface KnownEpoch {
  readonly epoch: number;
  readonly seats: Seats;
}

/** @param known the latest first; read anew for each answer */
export function answerCheck(
  cluster: string,
  known: readonly KnownEpoch[],
  verifierOf: (seats: Seats) => Verifier,
): AnswerCheck {
  const verifiers = new Map<KnownEpoch, Verifier>();
  const verifierIn = (epoch: KnownEpoch): Verifier => {
    const verifier = verifiers.get(epoch) ?? rememberingVerifier(verifierOf(epoch.seats));
    verifiers.set(epoch, verifier);
    return verifier;
  };
  return (request, result, proof) => {
    let reason: string | null = null;
    for (const one of known) {
      const verified = verifyAnswer(verifierIn(one), { cluster, epoch: one.epoch }, request, result, proof);
      if (verified.valid) {
        return null;
      }
      reason ??= verified.reason;
    }
    return reason;
  };
}

/** How many certificates are remembered: those of some seconds. */
const remembered = 1_000;

/** All answers of a block share one certificate, and checking it is by far the dearest part: it is done once. */
function rememberingVerifier(verifier: Verifier): Verifier {
  const valid = new Set<string>();
  return {
    ...verifier,
    verify(key: GroupKey, message, proof) {
      const name = `${key} ${latin1(message)} ${latin1(proof)}`;
      if (valid.has(name)) {
        return true;
      }
      if (!verifier.verify(key, message, proof)) {
        return false;
      }
      valid.add(name);
      if (valid.size > remembered) {
        // The oldest: a set keeps the order of adding.
        for (const oldest of valid) {
          valid.delete(oldest);
          break;
        }
      }
      return true;
    },
  };
}

const latin1 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
