import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { approvalBytes } from '@qflow/engine';
import {
  clientSigner,
  type Genesis,
  makeSeatKey,
  readConfiguration,
  seatOf,
  trustedCheckpoint,
  writeCheckpoint,
} from '@qflow/engine-host';
import type { NodeIndex } from '@qflow/ports';
import { giveAway } from './old-keys.ts';
import type { Operators } from './replace-seat.ts';

type Address = Parameters<typeof seatOf>[1];

/** Of the configuration of a node, what its operator changes. */
interface Secrets {
  readonly identitySeed: string;
  readonly keys: { readonly secret: { readonly seal: string } };
}

/**
 * Operators of nodes that are processes. Who comes in the place of another has a new key for the group's signature, and the one by
 * which its peers find it stays: else they would dial it past the proxies.
 * @param addressOf where its peers find a node
 */
export function processOperators(
  { cluster, nodes }: Genesis,
  seed: number,
  addressOf: (node: NodeIndex) => Address,
): Operators {
  const known = [{ epoch: cluster.epoch, seats: nodes.map(() => null) }];
  const made = new Map<NodeIndex, string>();
  const configurationOf = (node: NodeIndex): Secrets =>
    JSON.parse(readFileSync(nodes[node]!.configurationFile, 'utf8')) as Secrets;
  const identityOf = (node: NodeIndex): Uint8Array => Buffer.from(configurationOf(node).identitySeed, 'hex');

  return {
    known,
    rekey(node) {
      const seal = createHash('sha256').update(`seal ${node} of epoch ${known.length} ${seed}`).digest();
      made.set(node, makeSeatKey(seal).secret);
      return seatOf({ identity: identityOf(node), seal }, addressOf(node));
    },
    candidate(node) {
      const seal = createHash('sha256').update(`seal of nobody ${seed}`).digest();
      return seatOf({ identity: identityOf(node), seal }, addressOf(node));
    },
    approve(node, epoch, change) {
      const statement = approvalBytes({ cluster: cluster.cluster, epoch }, change);
      return { change, seat: node, signature: clientSigner(identityOf(node)).sign(statement) };
    },
    begunBy: (node) => trustedCheckpoint(readConfiguration(nodes[node]!.configurationFile)),
    giveAway() {
      const secrets = nodes.map(({ index }) => configurationOf(index).keys.secret);
      giveAway(nodes[0]!.directory, { cluster: cluster.keys, secrets });
    },
    admit(node, checkpoint) {
      const { configurationFile } = nodes[node]!;
      const before = configurationOf(node);
      const keys = { ...before.keys, secret: { seal: made.get(node)! } };
      const after = { ...before, keys, checkpoint: writeCheckpoint(checkpoint) };
      writeFileSync(configurationFile, JSON.stringify(after, null, 2), { mode: 0o600 });
    },
  };
}
