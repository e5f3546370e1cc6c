import { clientSigner, clusterCrypto, clusterVerifier, makeSeatKey, voterKeys } from '@qflow/engine-host';
import type { Random } from '@qflow/ports';
import type { ClusterCrypto } from '@qflow/simulation';

/** The signatures that ship, with keys from the world's own randomness. */
export function realCrypto(random: Random, validators: number): ClusterCrypto {
  const seedOf = (name: string): Uint8Array => {
    const draw = random.stream(name);
    return Uint8Array.from({ length: 32 }, () => draw.between(0, 255));
  };
  const nodes = Array.from({ length: validators }, (_, node) => node);
  const seals = nodes.map((node) => makeSeatKey(seedOf(`seal ${node}`)));
  const cluster = { seats: seals.map(({ key }) => key) };
  const seeds = nodes.map((node) => seedOf(`identity ${node}`));
  const publicKeys = seeds.map((seed) => clientSigner(seed).publicKey);
  return {
    of: (node) => ({
      ...clusterCrypto(cluster, node, { seal: seals[node]!.secret }),
      voters: voterKeys(node, seeds[node]!, publicKeys),
    }),
    verifier: clusterVerifier(cluster),
    signer: (client) => clientSigner(seedOf(`client ${client}`)),
  };
}
