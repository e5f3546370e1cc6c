import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Checker, isFaultEvent, noLostWrites, pass } from '@qflow/checkers';
import { at, experiment, fewDescriptors, holdConnections, register, seconds } from '@qflow/core';
import { afterAll, expect, test } from 'vitest';
import { httpSystem } from '../description/target.ts';
import { verdictOf } from '../testing/verdict.ts';

const directory = mkdtempSync(join(tmpdir(), 'crowded-'));
afterAll(() => rmSync(directory, { recursive: true }));

writeFileSync(
  join(directory, 'server.mjs'),
  `import { createServer } from 'node:http';
const items = new Map();
const server = createServer(async (request, response) => {
  let body = '';
  for await (const part of request) body += part;
  if (request.method === 'PUT') items.set(request.url, body);
  response.writeHead(items.has(request.url) ? 200 : 404).end(items.get(request.url));
});
server.maxConnections = globalThis.maxConnections ?? 40;
server.listen(process.argv[2], '127.0.0.1');`,
);

writeFileSync(
  join(directory, 'flooded.mjs'),
  `import { closeSync, openSync } from 'node:fs';
const files = Array.from({ length: 1500 }, () => openSync('/dev/null'));
for (const file of files.slice(0, -1)) closeSync(file);
globalThis.maxConnections = Infinity;`,
);

const described = {
  nodes: 1,
  start: 'node server.mjs {port}',
  directory,
  read: 'GET /{key}',
  write: 'PUT /{key} {value}',
};
const system = httpSystem(described);
const crowded = experiment({
  name: 'nodes/crowded',
  question: 'Does it keep what it has?',
  expectation: 'It does.',
  cluster: { nodes: 1 },
  workload: register({ keys: 2, ratePerSecond: 20, mix: { read: 0.5, write: 0.5, cas: 0 } }),
  baselineMs: seconds(1),
  harmMs: seconds(2),
  timeline: [at(0, holdConnections({ nodes: 'all' }), { lastsMs: seconds(1) })],
  beyondTolerance: { nodes: 1, why: 'there is only one' },
  recovery: { withinMs: seconds(10) },
  checks: [noLostWrites()],
});

test('strangers hold all connections that a program takes, and leave it again', async () => {
  expect(await verdictOf(system, crowded)).toMatchObject({
    verdict: 'pass',
    faults: [{ fault: 'hold-connections', proof: { proved: true } }],
  });
});

test('of two limits on one node, the longer one stays in force, and the original one returns', async () => {
  const limit = fewDescriptors({ nodes: { names: ['n1'] } });
  const limits: Checker = {
    name: 'limits',
    check: ({ events }) =>
      pass(
        events
          .filter(isFaultEvent)
          .filter(({ f }) => f.startsWith('resources.'))
          .map(({ f }) => ({ f })),
      ),
  };
  const timeline = [at(0, limit), at(300, limit, { lastsMs: 200 })];

  const { verdict, faults, checks } = await verdictOf(system, experiment({ ...crowded, timeline, checks: [limits] }));

  expect(verdict).toBe('pass');
  expect(faults[1]!.healed).toEqual(faults[0]!.healed);
  expect(checks[0]!.evidence).toEqual(
    ['descriptors', 'descriptors', 'restore', 'descriptors', 'restore'].map((name) => ({ f: `resources.${name}` })),
  );
});

test('descriptors are used up also where one file has a high number, as after a flood of connections', async () => {
  const flooded = httpSystem({ ...described, start: 'node --import ./flooded.mjs server.mjs {port}' });
  const timeline = [at(0, fewDescriptors({ nodes: 'all' }), { lastsMs: 200 })];

  const { faults } = await verdictOf(flooded, experiment({ ...crowded, timeline }));

  expect(faults).toMatchObject([{ proof: { proved: true, evidence: { descriptors: [{ free: 0 }] } } }]);
});
