import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Cluster,
  type ClusterNode,
  crash,
  type Fault,
  type Healing,
  type Proof,
  pause,
  RunHealing,
  slow,
} from '@qflow/core';
import { processes } from '@qflow/environments';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { command } from './command.ts';

// Nodes that are more than one process: who reaches only the first of them harms nobody.

const place = mkdtempSync(join(tmpdir(), 'families-'));
const file = (name: string, content: string): string => {
  writeFileSync(join(place, name), content);
  return join(place, name);
};
/** Answers every request, and says where. */
const server = file(
  'server.cjs',
  `const server = require('node:http').createServer((_, response) => response.end('here'));
  server.listen(0, '127.0.0.1', () => console.log('http://127.0.0.1:' + server.address().port));`,
);
/** Two servers, which its own end does not end. */
const master = file(
  'master.cjs',
  `const start = (output) => require('node:child_process').spawn(process.execPath, [${JSON.stringify(server)}], {
    stdio: ['ignore', output, 'inherit'], detached: process.argv[2] === 'leaving',
  });
  start('inherit');
  start('ignore');`,
);
file('package.json', JSON.stringify({ scripts: { server: `node ${server}` } }));

const kinds = {
  'a command line of the shell': { executable: '/bin/sh', arguments: ['-c', `node ${server}; exit 1`] },
  'a server with workers': { executable: process.execPath, arguments: [master] },
  'a script of npm': { executable: 'npm', arguments: ['run', '--silent', '--prefix', place, 'server'] },
  'a server with workers in sessions of their own': { executable: process.execPath, arguments: [master, 'leaving'] },
};
const names = Object.keys(kinds);

let cluster: Cluster;
beforeAll(async () => {
  const target = command({
    tolerance: () => 1,
    nodes: { start: (index) => Object.values(kinds)[index]! },
  });
  cluster = await processes({ state: join(place, 'state') }).deploy({
    target,
    size: names.length,
    seed: 1,
    runId: 'families',
    directory: join(place, 'run'),
    history: { startClock() {}, operation() {}, faultEvent() {}, nodeEvent() {} } as never,
  });
});
afterAll(async () => {
  await cluster?.stop();
  const left = serversOf();
  rmSync(place, { recursive: true });
  expect(left).toEqual([]);
});

const nodeOf = (name: string): ClusterNode => cluster.nodes[names.indexOf(name)]!;
const answers = async ({ index }: ClusterNode): Promise<boolean> => (await cluster.observe(1_000))[index]!.answered;

/** Whatever runs our programs now, whoever started it. */
const serversOf = (): readonly string[] =>
  readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`${place}/`);
    } catch {
      return false;
    }
  });

async function harmed(fault: Fault, node: ClusterNode): Promise<{ readonly proof: Proof; readonly healing: Healing }> {
  const journal = { write: async () => undefined };
  const healing = new RunHealing({ journal, clock: cluster.clock, undo: (undo) => cluster.undo(undo) }).scope();
  const captured = await fault.inject(cluster, [node], healing);
  return { proof: await fault.prove(cluster, [node], captured), healing };
}

describe.each(names)('%s', (name) => {
  test.each<[string, (nodes: Fault['nodes']) => Fault]>([
    ['crash', (nodes) => crash({ nodes })],
    ['pause', (nodes) => pause({ nodes })],
    ['slow', (nodes) => slow({ nodes })],
  ])('is reached as a whole by %s, and healed as a whole', async (_, fault) => {
    const node = nodeOf(name);
    const { proof, healing } = await harmed(fault({ names: [node.name] }), node);
    expect(proof).toMatchObject({ proved: true });
    await healing.now();

    expect(await answers(node)).toBe(true);
    expect(await cluster.residue()).toEqual([]);
  });
});
