import type { Digest } from '@qflow/ports';

/**
 * The three statements of Simplex (Chan and Pass, TCC 2023): `notarize` a block, `nullify` a view that timed out
 * (the paper's dummy block), `finalize` a view.
 */
export type VoteKind = 'notarize' | 'nullify' | 'finalize';

/**
 * By what a vote or a certificate proves itself. `voters`: by the own keys of those who said it. Absent: by the group's key.
 */
export interface Signed {
  readonly signedBy?: 'voters';
}

/** A quorum's statement about a view: the group's signature, or those of its voters. `digest` is the block's; 32 zero bytes for nullify. */
export interface Certificate extends Signed {
  readonly kind: VoteKind;
  readonly view: number;
  readonly digest: Digest;
  readonly proof: Uint8Array;
}
