import type { Digest, NodeIndex } from '@qflow/ports';
import type { Hash } from '../merkle/domain.ts';

/**
 * The validators in the order in which they take up the leg that starts from a checkpoint: the first f + 1 begin, the
 * others stand by. The checkpoint names execution and leg and depends on all that was committed before, so nobody
 * chooses who comes first.
 */
export function committeeOf(hash: Hash, before: Digest, validators: number): readonly NodeIndex[] {
  const named = new Uint8Array(before.length + 1);
  named.set(before);
  const draws = Array.from({ length: validators }, (_, node) => {
    named[before.length] = node;
    const digest = hash(named);
    return { node, draw: ((digest[0]! << 24) | (digest[1]! << 16) | (digest[2]! << 8) | digest[3]!) >>> 0 };
  });
  return draws.sort((one, other) => one.draw - other.draw || one.node - other.node).map(({ node }) => node);
}
