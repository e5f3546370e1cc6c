import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Cluster,
  type Fault,
  type ProcessState,
  partition,
  pause,
  RunHealing,
  type Target,
  wipe,
} from '@qflow/core';
import type { ProcessExit } from '@qflow/host';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { unless } from '../../../../../tests/support/needs.ts';
import { fakeTarget } from '../compliance/fake-target.ts';
import { liveHistory } from '../compliance/live-history.ts';
import { namespaces } from '../namespaces/namespaces.ts';
import { processes } from '../processes/processes.ts';
import { deploy } from './deploy.ts';
import type { Runtime, StartedInstance } from './runtime.ts';
import { openDirectNetwork } from './testing/direct-network.ts';
import type { OpenVolume } from './volume.ts';

const services = [
  { name: 'web', nodes: ['web-1', 'web-2'], tolerance: 1 },
  { name: 'db', nodes: ['db'], tolerance: 0 },
];
const db = { nodes: { names: ['db'] } };

let directory: string;
let cluster: Cluster;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'deploy-'));
});
afterEach(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true });
});

const requestFor = (target: Target) => ({
  target: { ...target, services },
  size: 3,
  seed: 1,
  runId: 'deploy',
  directory,
  history: liveHistory(),
});

async function injectAndRemove(fault: Fault): Promise<void> {
  const healing = new RunHealing({
    journal: { write: async () => undefined },
    clock: cluster.clock,
    undo: cluster.undo,
  });
  const victims = cluster.nodes.filter(({ service }) => service === 'db');
  const captured = await fault.inject(cluster, victims, healing);
  expect(await fault.prove(cluster, victims, captured)).toMatchObject({ proved: true });
  await healing.now();
  expect([...healing.residue(), ...(await cluster.residue())]).toEqual([]);
}

/** Instances that are no processes. */
function memoryRuntime(log: string[]): Runtime {
  const instances: StartedInstance[] = [];
  return {
    async start({ node, onOutput }) {
      let state: ProcessState = 'running';
      let exit: (how: ProcessExit) => void;
      const identity = { pid: instances.length + 1, startTime: '0', bootId: 'memory' };
      instances.push({
        identity,
        undo: { undo: 'processes.end', process: identity },
        exited: new Promise((resolve) => {
          exit = resolve;
        }),
        state: () => state,
        async signal(name) {
          if (state === 'gone') return false;
          log.push(`${node.name} ${name}`);
          state = name === 'SIGSTOP' ? 'paused' : name === 'SIGCONT' ? 'running' : 'gone';
          if (state === 'gone') exit({ exitCode: null, signal: name });
          return true;
        },
        isEndRequested: () => state === 'gone',
        until: async () => undefined,
        released: async () => undefined,
        strays: () => [],
        turns: () => expect.unreachable(),
      });
      log.push(`${node.name} start`);
      onOutput(`listening 1 ${node.index + 1}\n`);
      return instances.at(-1)!;
    },
    undo: async (undo) => undo.undo === 'processes.resume' && instances[undo.process.pid - 1]!.signal('SIGCONT'),
    killAll: async () => void (await Promise.all(instances.map((instance) => instance.signal('SIGKILL')))),
    leftovers: async () => [],
  };
}

const memoryVolume =
  (log: string[]): OpenVolume =>
  async ({ name }, path) => {
    log.push(`${name} open`);
    return {
      path,
      wipe: async () => void log.push(`${name} wipe`),
      usedBytes: async () => (log.includes(`${name} wipe`) ? 0 : 100),
      close: async () => void log.push(`${name} close`),
    };
  };

test('faults reach a node through whichever runtime and volume the platform has', async () => {
  const log: string[] = [];
  const logOf = (node: string) => log.filter((line) => line.startsWith(`${node} `)).map((line) => line.split(' ')[1]);
  const prepare: Target['prepare'] = async (request) => ({
    ...(await fakeTarget().prepare({ ...request, linkAddress: () => ({ host: '127.0.0.1', port: 1 }) })),
    observe: async (node) => ({ node, answered: logOf(node.name).at(-1) === 'start' }),
  });
  const platform = { network: openDirectNetwork, runtime: () => memoryRuntime(log), volume: memoryVolume(log) };
  cluster = await deploy(requestFor({ ...fakeTarget(), prepare }), { state: join(directory, 'state') }, platform);

  await injectAndRemove(pause(db));
  await injectAndRemove(wipe(db));
  await cluster.stop();

  expect(logOf('db')).toEqual(['open', 'start', 'SIGSTOP', 'SIGCONT', 'SIGKILL', 'wipe', 'start', 'SIGKILL', 'close']);
  expect(logOf('web-1')).toEqual(['open', 'start', 'SIGKILL', 'close']);
});

for (const environment of [processes, namespaces]) {
  const unfit = await environment().unfit(fakeTarget());
  test(`nodes and links in ${environment.name} have the names that the target gives`, unless(unfit), async () => {
    cluster = await environment({ state: join(directory, 'state') }).deploy(requestFor(fakeTarget()));

    expect(cluster.nodes.map(({ name, service }) => `${service}/${name}`)).toEqual(['web/web-1', 'web/web-2', 'db/db']);
    await injectAndRemove(partition({ ...db, shape: 'aside' }));
  });
}

test.each([
  ['removes the data of its nodes', false],
  ['keeps all data where the folder has had some before', true],
])('a stopped deployment %s', async (_, hasEarlierData) => {
  if (hasEarlierData) mkdirSync(join(directory, 'node-1'));
  cluster = await processes().deploy({ ...requestFor(fakeTarget()), dropsData: true });

  await cluster.stop();

  expect(existsSync(join(directory, 'node-1'))).toBe(hasEarlierData);
});
