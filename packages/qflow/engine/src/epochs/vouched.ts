import type { Crypto, Sharing } from '@qflow/ports';
import { sameBytes } from '../codec/bytes.ts';
import type { Certificate } from '../consensus/certificate.ts';
import { statementBytes } from '../consensus/statement.ts';
import type { Base } from './checkpoint.ts';
import type { Place } from './closing.ts';

/** Makes the last block of the epoch before final in this one. Nobody here signed it: see `vouchingFor`. */
export const inherited = ({ view, digest }: Base): Certificate => ({
  kind: 'finalize',
  view,
  digest,
  proof: new Uint8Array(0),
});

/** Takes the block from which an epoch goes on as final, without a signature: those of the epoch before were checked. */
export function vouchingFor(crypto: Crypto, place: Place, base: Base, sharing?: Sharing): Crypto {
  const known = statementBytes(place, inherited(base));
  const { verify } = crypto;
  const make = (): Crypto['verify'] => (key, message, proof) =>
    proof.length === 0 ? key === 'quorum' && sameBytes(message, known) : verify(key, message, proof);
  // Nodes of one process share what they work out with the very same function.
  return { ...crypto, verify: sharing?.of(['vouched', verify, known.join()], make) ?? make() };
}
