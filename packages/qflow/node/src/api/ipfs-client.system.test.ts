import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exporter, type ReadableStorage } from 'ipfs-unixfs-exporter';
import { CID } from 'multiformats/cid';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TestCluster } from '../command/testing/test-cluster.ts';

const root = fileURLToPath(new URL('../../../../../', import.meta.url));
let cluster: TestCluster;

beforeAll(async () => {
  execFileSync(process.execPath, [join(root, 'scripts/bundle.mjs')]);
  cluster = await TestCluster.make(4);
  await cluster.startAll();
}, 180_000);
afterAll(() => cluster?.[Symbol.asyncDispose]());

/** Where IPFS's own reader of files gets its blocks: a gateway, whose answers are checked. */
const blocksOf = (gateway: string): ReadableStorage => ({
  async *get(cid: CID) {
    const response = await fetch(`${gateway}/ipfs/${cid}?format=raw`, {
      headers: { accept: 'application/vnd.ipld.raw' },
    });
    expect([response.status, response.headers.get('content-type')]).toEqual([200, 'application/vnd.ipld.raw']);
    const content = new Uint8Array(await response.arrayBuffer());
    expect(createHash('sha256').update(content).digest().equals(cid.multihash.digest)).toBe(true);
    yield content;
  },
});

test('a client of IPFS gets a file of 10 MB from any node, and checks every block of it', async () => {
  const file = randomBytes(10_000_000);
  const response = await fetch(`${cluster.api(0)}/api/v1/blocks`, {
    method: 'POST',
    headers: { 'content-type': 'application/octet-stream' },
    body: file,
  });
  const { cid } = await response.json();

  for (const node of [1, 3]) {
    const entry = await exporter(CID.parse(cid), blocksOf(cluster.api(node)));
    const pieces = [];
    for await (const piece of entry.content()) {
      pieces.push(piece);
    }
    expect([entry.type, entry.size]).toEqual(['file', 10_000_000n]);
    expect(Buffer.concat(pieces).equals(file)).toBe(true);
  }
}, 120_000);
