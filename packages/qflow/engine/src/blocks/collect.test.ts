import { expect, test } from 'vitest';
import type { Request } from '../ledger/request.ts';
import { cidOf, raw } from './cid.ts';
import { blocksFolder } from './disk.ts';
import { BlockCluster } from './testing/block-cluster.ts';

const content = Uint8Array.of(1, 2, 3);
const unpinnedMs = 10_000;
const settings = { unpinnedMs, patienceMs: 1_000 };
const refusals = {
  write: { code: 'EIO', on: ['append'], after: 0, share: 1, halfWritten: true },
  sync: { code: 'EIO', on: ['sync'], after: 0, share: 1, halfWritten: false },
} as const;

/** The disks that have a file of that name, be it an empty one. */
const withFile = ({ world }: BlockCluster, cid: string): number[] =>
  [0, 1, 2, 3].filter((index) => world.disk(index).contents().has(`${blocksFolder}/${cid}`));

/** These disks refuse while a client adds the block at node 0. */
function refusedBy(disks: readonly number[], action: keyof typeof refusals) {
  const cluster = new BlockCluster({ settings });
  for (const index of disks) cluster.world.disk(index).set({ failure: refusals[action] });
  expect(cluster.put(0, content)?.outcome).toBe('fail');
  cluster.wait(1_000);
  for (const index of disks) cluster.world.disk(index).set({ failure: null });
  return { cluster, cid: cidOf(cluster.world.verifier.hash(content)) };
}

test.each(['write', 'sync'] as const)('the file that a refused %s of a client’s block left is collected', (action) => {
  const { cluster, cid } = refusedBy([0], action);
  expect(withFile(cluster, cid)).toEqual([0]);

  cluster.wait(2 * unpinnedMs);

  expect(withFile(cluster, cid)).toEqual([]);
});

test.each(['write', 'sync'] as const)('the file that a refused %s of a copy left is collected', (action) => {
  const { cluster, cid } = refusedBy([1, 2, 3], action);
  expect(withFile(cluster, cid).filter((index) => index !== 0)).not.toEqual([]);

  cluster.wait(2 * unpinnedMs);

  expect(withFile(cluster, cid)).toEqual([]);
});

test('the file that a refused sync of a pinned block left is collected once the pin is gone', () => {
  const cluster = new BlockCluster({ settings });
  const cid = cluster.keep(0, content);
  const other = [0, 1, 2, 3].find((index) => !cluster.holders(cid).includes(index)) ?? 0;
  cluster.world.disk(other).set({ failure: refusals.sync });
  cluster.put(other, content);
  cluster.world.disk(other).set({ failure: null });
  expect(withFile(cluster, cid)).toContain(other);

  cluster.unpin(cid);
  cluster.wait(2 * unpinnedMs);

  expect(withFile(cluster, cid)).toEqual([]);
});

test('a block stays for as long as its pin waits for the ledger, and no other one with it', () => {
  const pending: Request[] = [];
  const cluster = new BlockCluster({ settings, pending: () => pending });
  const { hash } = cluster.world.verifier;
  const other = Uint8Array.of(4);
  const copies = () => [content, other].map((one) => cluster.holders(cidOf(hash(one))).length);
  cluster.put(0, content);
  cluster.put(0, other);
  const operation = { kind: 'pin', codec: raw, blocks: [{ digest: hash(content), size: content.length }] } as const;
  pending.push({ client: 'tester', sequence: 1, expiresAfterView: 9, operation });

  cluster.wait(5 * unpinnedMs);
  expect(copies()).toEqual([2, 0]);

  // As when the request expires.
  pending.pop();
  cluster.wait(2 * unpinnedMs);
  expect(copies()).toEqual([0, 0]);
});
