import type { Crypto, Digest, Verifier } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { list, struct } from '../codec/composites.ts';
import { fixedBytes, text, uint, word } from '../codec/scalars.ts';
import { hex } from '../consensus/digest.ts';
import type { Hash } from '../merkle/domain.ts';
import { toleratedFaults } from '../rules.ts';
import { executionIdCodec } from './execution-codec.ts';
import { legBounds } from './flow-bounds.ts';
import { areSignaturesOf } from './leg-signature.ts';
import { type Claim, claims, type StepResult } from './step-result.ts';
import { stepResultCodec } from './step-result-codec.ts';

/** What the shares of executors and the certificate of a leg say. */
export interface LegStatement {
  readonly execution: string;
  /** Digest of the checkpoint that the leg starts from. */
  readonly before: Digest;
  readonly claim: Claim;
  /** How many results there are: who had to stop early has fewer, and contradicts nobody. */
  readonly steps: number;
  /** Of the list of results. */
  readonly digest: Digest;
}

const resultsCodec = list(stepResultCodec, { atMost: legBounds.steps });
const fieldsAtFirst = {
  purpose: text({ atMost: 32 }),
  cluster: text({ atMost: 256 }),
  epoch: uint(),
  execution: executionIdCodec,
  before: fixedBytes(32),
  claim: word(claims),
  digest: fixedBytes(32),
};
const statementCodec = struct({ ...fieldsAtFirst, steps: uint(legBounds.steps) });
/** The statement of a stored leg that does not count its steps. */
const firstStatementCodec = struct(fieldsAtFirst);
const purpose = 'qflow leg of a flow';

export const encodeResults = (results: readonly StepResult[]): Uint8Array => encode(resultsCodec, results);
export const legDigest = (hash: Hash, results: readonly StepResult[]): Digest => hash(encodeResults(results));

export interface Place {
  readonly cluster: string;
  readonly epoch: number;
}

/** The bytes that shares sign and the certificate proves. Nothing signed here means anything elsewhere. */
export const legStatementBytes = ({ cluster, epoch }: Place, said: LegStatement): Uint8Array =>
  encode(statementCodec, { purpose, cluster, epoch, ...said });

/** Checks certificates of legs, each once: a block is executed by its proposer, by its voters, and again after a restart. */
export interface LegCertificates {
  verify(said: LegStatement, proof: Uint8Array): boolean;
  /** Takes the proof of one that this node has combined, and so verified. */
  remember(said: LegStatement, proof: Uint8Array): void;
}

const remembered = 4_096;

export function legCertificates(
  verifier: Verifier & Pick<Crypto, 'voters'>,
  place: Place & { readonly validators: number },
): LegCertificates {
  const executors = toleratedFaults(place.validators) + 1;
  const sound = new Set<string>();
  const keyOf = (bytes: Uint8Array, proof: Uint8Array): string => hex(verifier.hash(bytes)) + hex(verifier.hash(proof));
  const add = (key: string): void => {
    const [oldest] = sound;
    if (sound.size >= remembered && oldest !== undefined) {
      sound.delete(oldest);
    }
    sound.add(key);
  };
  return {
    verify(said, proof) {
      const bytes = legStatementBytes(place, said);
      const key = keyOf(bytes, proof);
      const isSound =
        sound.has(key) ||
        areSignaturesOf(verifier.voters, bytes, proof, executors) ||
        verifier.verify('result', bytes, proof) ||
        // Stored ledgers hold legs that were certified without their number of steps.
        verifier.verify('result', encode(firstStatementCodec, { purpose, ...place, ...said }), proof);
      if (isSound) {
        add(key);
      }
      return isSound;
    },
    remember: (said, proof) => add(keyOf(legStatementBytes(place, said), proof)),
  };
}
