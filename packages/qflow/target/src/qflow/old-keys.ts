import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { clusterCrypto } from '@qflow/engine-host';
import type { Crypto } from '@qflow/ports';

type ClusterKeys = Parameters<typeof clusterCrypto>[0];
type SecretKeys = Parameters<typeof clusterCrypto>[2];

/** Keys of all who sat in the first epoch of a cluster. */
interface OldKeys {
  readonly cluster: ClusterKeys;
  readonly secrets: readonly SecretKeys[];
}

/** Beside the directories of the nodes. */
const fileOf = (nodeDirectory: string): string => join(dirname(nodeDirectory), 'old-keys.json');

export const giveAway = (nodeDirectory: string, keys: OldKeys): void =>
  writeFileSync(fileOf(nodeDirectory), JSON.stringify(keys), { mode: 0o600 });

/** None as long as nobody has given them away. */
export function oldKeysFor(nodeDirectory: string): () => readonly Crypto[] {
  let known: readonly Crypto[] = [];
  return () => {
    if (known.length === 0 && existsSync(fileOf(nodeDirectory))) {
      const { cluster, secrets } = JSON.parse(readFileSync(fileOf(nodeDirectory), 'utf8')) as OldKeys;
      known = secrets.map((secret, self) => clusterCrypto(cluster, self, secret));
    }
    return known;
  };
}
