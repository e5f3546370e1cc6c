import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Checker, fail, inconclusive, isFaultEvent, isPhase, nodesOf, operations, pass } from '@qflow/checkers';
import {
  at,
  ChaosTestSuite,
  type Client,
  type ClientRequest,
  type Environment,
  experiment,
  latency,
  memoryPlace,
  packetLoss,
  partition,
  settingsSchema,
  type Workload,
} from '@qflow/core';
import { namespaces, openUndoJournal, processes } from '@qflow/environments';
import { afterAll, expect, test } from 'vitest';
import { unless } from '../../../../../tests/support/needs.ts';
import { command } from './command.ts';

const place = mkdtempSync(join(tmpdir(), 'links-'));
afterAll(() => rmSync(place, { recursive: true }));

/** Answers once the next of three nodes has answered it; `/alone` without asking anybody. It knows nothing of the framework. */
const relay = `
  const { networkInterfaces } = require('node:os');
  const own = Object.values(networkInterfaces()).flat().map(({ address }) => address).find((one) => one.startsWith('10.77.0.'));
  const next = 'http://10.77.0.' + ((Number(own.split('.')[3]) % 3) + 1) + ':4000/alone';
  require('node:http').createServer(async ({ url }, response) => {
    if (url !== '/alone') await fetch(next, { signal: AbortSignal.timeout(300) }).catch(() => response.writeHead(503));
    response.end();
  }).listen(4000, () => console.log('http://' + own + ':4000'));
`;

const relayed: Workload = {
  name: 'relayed',
  ratePerSecond: 30,
  timeoutMs: 2_000,
  asksNodesAlone: true,
  begin: () => () => ({ f: 'relay', value: null }),
  probe: () => ({ f: 'relay', value: null }),
  finalReads: () => [],
};

const relaying = ({ first, endpoints }: ClientRequest): Client => ({
  async apply(_, withinMs) {
    const node = `n${first + 1}`;
    try {
      const { ok } = await fetch(endpoints()[first]!, { signal: AbortSignal.timeout(withinMs) });
      return ok ? { type: 'ok', value: null, node } : { type: 'fail', error: 'the next node did not answer', node };
    } catch (thrown) {
      return { type: 'info', error: String(thrown), node };
    }
  },
  close: () => undefined,
});

const target = command({
  tolerance: () => 1,
  workloads: ['relayed'],
  client: relaying,
  nodes: {
    start: () => ({ executable: process.execPath, arguments: ['-e', relay] }),
    listens: (line) => (line.startsWith('http://') ? line.trim() : null),
  },
});

/** Nobody gets through to whoever is cut off, and everybody does afterwards. */
const isCut: Checker = {
  name: 'is-cut',
  check(history) {
    const proof = history.events.filter(isFaultEvent).find(({ phase }) => phase === 'proved');
    const heal = history.events.filter(isFaultEvent).find(({ f }) => f === 'links.remove');
    const over = history.events.filter(isPhase).find(({ phase }) => phase === 'recovery');
    if (proof === undefined || heal === undefined || over === undefined)
      return inconclusive('nothing was cut and healed');
    const asked = operations(history).filter(({ invocation }) => invocation.index > proof.index);
    // n1 asks n2, which asks n3.
    const meanwhile = asked.filter(({ invocation, completion }) => {
      return ['n1', 'n2'].includes(String(invocation.node)) && (completion?.index ?? 0) < heal.index;
    });
    const through = meanwhile.find(({ outcome }) => outcome === 'ok');
    if (through !== undefined) return fail(`${nodesOf(proof)} was reached`, [{ ...through.completion }]);
    const again = asked.filter(({ outcome, invocation }) => outcome === 'ok' && invocation.index > over.index);
    return meanwhile.length > 0 && new Set(again.map(({ invocation }) => invocation.node)).size === 3
      ? pass()
      : inconclusive('too few were asked');
  },
};

const nodes = { names: ['n2'] };

async function run(
  environment: Environment,
  timeline = [at(300, partition({ nodes }), { lastsMs: 1_600 })],
  checks = [isCut],
) {
  const journal = await openUndoJournal(join(place, 'undo.jsonl'));
  const suite = new ChaosTestSuite({
    catalogue: [
      experiment({
        name: 'network/own-links',
        question: 'Are links between programs of the user cut?',
        expectation: 'They are.',
        cluster: { nodes: 3 },
        workload: relayed,
        // A busy machine is slow to relay, and cuts nothing.
        steadyState: { successShare: 0.5 },
        baselineMs: 600,
        harmMs: 2_000,
        timeline,
        recovery: { withinMs: 10_000 },
        checks,
      }),
    ],
    names: [],
    environment,
    elsewhere: [namespaces(), processes()],
    target,
    settings: settingsSchema.parse({}),
    seed: 1,
    runId: 'r1',
    version: '0',
    place: {
      ...memoryPlace(),
      open: async () => ({
        directory: join(place, 'run'),
        journal,
        historyLine: () => undefined,
        close: async () => ({}),
      }),
    },
    reporters: [],
  });
  const results = await suite.run();
  await journal.close();
  return results.networkPartition.details[0]!;
}

const lack = await namespaces().unfit(target);

test('in namespaces the links between any two programs are cut', unless(lack), async () => {
  expect(await run(namespaces({ state: join(place, 'state') }))).toMatchObject({
    verdict: 'pass',
    reason: expect.stringContaining('is-cut'),
    residue: [],
  });
});

test('and they are slow, and lose packets', unless(lack), async () => {
  const serves: Checker = {
    name: 'serves',
    check: (history) => (operations(history).length > 0 ? pass() : inconclusive('nothing')),
  };
  const timeline = [
    at(100, latency({ nodes, delayMs: 40 }), { lastsMs: 700 }),
    at(1_000, packetLoss({ nodes, share: 0.2 }), { lastsMs: 700 }),
  ];

  expect(await run(namespaces({ state: join(place, 'state') }), timeline, [serves])).toMatchObject({
    verdict: 'pass',
    reason: expect.stringContaining('serves'),
    faults: [{ proof: { proved: true } }, { proof: { proved: true } }],
  });
});

test('past the proxies of another environment nothing is claimed to be cut', async () => {
  expect(await run(processes())).toMatchObject({
    verdict: 'not-runnable',
    reason:
      'Fault "partition" needs links.cut, which the "processes" environment does not offer to nodes that dial each other past its proxies. Run it with --env namespaces.',
  });
});
