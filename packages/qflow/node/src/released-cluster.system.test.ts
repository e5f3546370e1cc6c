import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createMember, type Member, type Operation, type Result } from '@qflow/engine';
import { createWorld, type World } from '@qflow/simulation';
import { afterEach, describe, expect, test } from 'vitest';
import { backUp } from './backup/backup.ts';
import { restore } from './backup/restore.ts';
import { engineConfiguration } from './configuration/engine-configuration.ts';
import { readConfiguration } from './configuration/read-configuration.ts';
import { configuredCrypto } from './crypto/configured-crypto.ts';
import { trustedCheckpoint } from './seats/kept-checkpoint.ts';
import { hostSeating } from './seats/seating.ts';
import { fileStorage } from './storage/file-storage.ts';

/** Clusters as releases left them on disk, by the commit of the release, and what they answered then. */
const released = fileURLToPath(new URL('../released', import.meta.url));

let directory = '';
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Its nodes on virtual time, over the files and with the keys that it had. */
async function open(
  version: string,
  isRestored: boolean,
  names = ['node-0', 'node-1', 'node-2', 'node-3'],
): Promise<{ readonly world: World; readonly nodes: readonly Member[]; troubles: unknown[] }> {
  directory = mkdtempSync(join(tmpdir(), 'qflow-released-'));
  execFileSync('tar', ['-xzf', join(released, version, 'cluster.tar.gz'), '-C', directory]);
  if (isRestored) {
    // From fa8c74e2 on, an archive holds the backup that its release made.
    if (!existsSync(join(directory, 'backup'))) await backUp([join(directory, 'cluster')], join(directory, 'backup'));
    restore(join(directory, 'backup'), { directory: join(directory, 'restored'), p2pPort: 1, apiPort: 21 });
  }
  const world = createWorld({ seed: 1, nodes: 4 });
  const troubles: unknown[] = [];
  world.onTrace((traced) => {
    if (['halted', 'bad-message', 'log-set-aside'].includes(traced.event)) {
      troubles.push(traced);
    }
  });
  const nodes = names.map((name, self) => {
    const configuration = readConfiguration(
      join(directory, isRestored ? `restored/node-${self}` : `cluster/${name}`, 'configuration.json'),
    );
    const seating = hostSeating(configuration, { seat: () => undefined });
    const checkpoint = trustedCheckpoint(configuration);
    const crypto = checkpoint === undefined ? configuredCrypto(configuration) : seating.sit(checkpoint.seats)!;
    const ports = { ...world.node(self), crypto, storage: fileStorage(configuration.dataDirectory) };
    return createMember(ports, engineConfiguration(configuration), { seating, checkpoint });
  });
  world.run({ untilMs: 1_000 });
  return { world, nodes, troubles };
}

describe.each(readdirSync(released))('a cluster that release %s made', (version) => {
  const expected = JSON.parse(readFileSync(join(released, version, 'expected.json'), 'utf8'));

  test.each(['opens', 'is restored'])('%s, answers as it did then, and goes on', async (how) => {
    const isRestored = how === 'is restored';
    const { world, nodes, troubles } = await open(version, isRestored, expected.nodes);
    let sequence = 0;
    const ask = (operation: Operation): Result => {
      sequence += 1;
      const node = nodes[sequence % 4]!;
      let result: Result | undefined;
      const request = { client: 'later', sequence, expiresAfterView: node.status().view + 1_000, operation };
      node.submit(request, (answer) => {
        result = answer.outcome === 'ok' ? answer.result : undefined;
      });
      world.run({ untilMs: world.clock.monotonicMs() + 10_000, until: () => result !== undefined });
      return result!;
    };

    for (const [path, value] of Object.entries(expected)) {
      const [kind, key = ''] = path.split('/');
      if (kind === 'registers') {
        expect(ask({ kind: 'read', key }), path).toEqual(value);
      }
    }
    for (const node of nodes) expect(node.checkpoint().epoch).toBe((expected.epoch ?? 0) + (isRestored ? 1 : 0));
    const view = nodes[2]!;
    expect(view.documents.read('notes')).toEqual(expected['documents/notes']);
    expect(view.broadcast.delivered(0, 100).events).toMatchObject(expected.broadcast);
    expect(view.flows.list().flows).toEqual(expected.flows);
    expect(view.flows.executions().executions).toMatchObject(expected.executions);

    // Long enough for another snapshot, where they are taken often.
    for (let version = 1; version <= 15; version += 1) {
      expect(ask({ kind: 'write', key: 'new', value: `${version}` })).toEqual({ kind: 'written', version });
    }
    expect(ask({ kind: 'read', key: 'new' })).toEqual({ kind: 'value', value: '15', version: 15 });
    expect(troubles).toEqual([]);
  });
});
