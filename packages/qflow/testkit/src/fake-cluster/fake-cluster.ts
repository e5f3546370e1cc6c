import type { Json } from '@qflow/checkers';
import {
  type ArmedStop,
  type Cluster,
  type ClusterNode,
  capabilities,
  type DeployRequest,
  type DiskControl,
  diskFull,
  diskSlowed,
  type Environment,
  harming,
  lastingHarms,
  type Means,
  type ProcessControl,
  type ProcessIdentity,
  type RunClock,
  type Sync,
  slowed,
  stopArmed,
  type Target,
  type Turns,
  type Undo,
} from '@qflow/core';
import type { BlockDisks } from '@qflow/plugin';
import { createRandom } from '@qflow/simulation';
import { FAILOVER_MS, type FakeNode, FakeSystem } from './fake-system.ts';
import type { Flaws } from './flaws.ts';
import { virtualClock } from './virtual-clock.ts';

/** A cluster in memory on virtual time, with what it was asked to do. */
export interface FakeCluster extends Cluster {
  readonly system: FakeSystem;
  readonly undone: readonly Undo[];
  readonly isStopped: boolean;
}

export interface FakeEnvironment extends Environment {
  /** The clusters that were deployed, in order. */
  readonly clusters: readonly FakeCluster[];
  readonly clock: RunClock;
}

/** An environment whose clusters live in memory, for tests of the framework itself. */
export function fakeEnvironment(flaws: Flaws = {}): FakeEnvironment {
  const clusters: FakeCluster[] = [];
  const clock = virtualClock();
  return {
    name: 'simulation',
    // Its nodes talk over nothing that could be cut, or lied over, run no flows, and have neither clocks nor limits of their own.
    offers: capabilities.filter((capability) => !/^(links|clocks|resources)\./.test(capability)),
    clusters,
    clock,
    unfit: async () => null,
    async deploy(request) {
      request.history.startClock(clock);
      if (flaws.deployFails) throw new Error('no room for another cluster');
      await clock.sleep(100);
      const cluster = fakeCluster(request, clock, flaws);
      clusters.push(cluster);
      return cluster;
    },
  };
}

/** A target that every fake environment can run. */
export const fakeTarget: Target = {
  name: 'fake',
  version: '1',
  workloads: ['register'],
  tolerance: (size) => Math.floor((size - 1) / 3),
  prepare: async () => ({}),
};

export function fakeCluster(
  { size, seed, history }: Pick<DeployRequest, 'size' | 'seed' | 'history'>,
  clock: RunClock,
  flaws: Flaws = {},
): FakeCluster {
  const system = new FakeSystem(size, clock, history, flaws);
  const undone: Undo[] = [];
  let isStopped = false;

  const fake = ({ name }: Pick<ClusterNode, 'name'>): FakeNode => system.nodes.find((node) => node.name === name)!;
  const identityOf = (node: ClusterNode): ProcessIdentity => ({
    pid: node.index + 1,
    startTime: String(fake(node).incarnation),
    bootId: 'fake',
  });
  const nodeOf = (process: ProcessIdentity): FakeNode | undefined =>
    system.nodes.find((node) => node.index + 1 === process.pid && String(node.incarnation) === process.startTime);
  const recordEvent = (f: string, node: ClusterNode, more: Record<string, Json> = {}): void =>
    history.faultEvent({ f, phase: 'invoked', value: { node: node.name, ...more } });
  const become = (node: ClusterNode, state: FakeNode['state']): void => {
    fake(node).state = state;
    system.changed();
  };

  /** Who is harmed so now, and how hard. */
  const harmed = new Map<string, Map<string, Json>>(lastingHarms.map(({ name }) => [name, new Map()]));
  const isHarmed = ({ name }: Pick<ClusterNode, 'name'>, harm: { readonly name: string }): boolean =>
    harmed.get(harm.name)!.has(name);

  const processes: ProcessControl = {
    identityOf,
    async state(node) {
      if (flaws.stateThrows) throw new Error('the kernel does not say');
      return fake(node).state;
    },
    async kill(node) {
      recordEvent('processes.kill', node);
      if (flaws.killDoesNothing) return;
      become(node, 'gone');
      system.died(fake(node));
    },
    async terminate(node) {
      recordEvent('processes.terminate', node);
      await clock.sleep(50);
      become(node, 'gone');
      return { exitCode: 0, tookMs: 50 };
    },
    async pause(node) {
      recordEvent('processes.pause', node);
      become(node, 'paused');
    },
    async resume(node) {
      recordEvent('processes.resume', node);
      become(node, 'running');
    },
    async start(node) {
      await clock.sleep(100);
      const started = fake(node);
      if (started.state !== 'gone') return;
      if (started.damage === 'flipped' && !flaws.acceptsDamage) throw new Error('the log is damaged in its middle');
      if (flaws.neverStartsAgain === node.name) throw new Error(`${node.name} cannot read its log`);
      started.damage = 'none';
      started.hasTrueBlocks = true;
      started.incarnation += 1;
      const isArmed = isHarmed(node, stopArmed);
      for (const on of harmed.values()) on.delete(node.name);
      started.state = 'running';
      recordEvent('processes.restart', node);
      system.started(started);
      if (isArmed && !flaws.neverReachesEvents) {
        void clock.sleep(20).then(() => {
          if (started.state !== 'running') return;
          system.syncsInPart(started);
          become(node, 'paused');
        });
      }
      await clock.sleep(flaws.readyAfterMs ?? 0);
    },
  };

  const idle = (node: ClusterNode): void => {
    if (fake(node).state !== 'gone') throw new Error(`${node.name} is ${fake(node).state}; stop it first`);
  };
  const synced: (Sync & { readonly node: string })[] = [];
  const disks: DiskControl = {
    async wipe(node) {
      idle(node);
      recordEvent('disks.wipe', node);
      Object.assign(fake(node), { bytes: 0, height: 0, damage: 'none', chunks: 0 });
    },
    async tear(node) {
      idle(node);
      recordEvent('disks.tear', node);
      Object.assign(fake(node), { bytes: fake(node).bytes - 7, damage: 'torn' });
    },
    async flip(node) {
      idle(node);
      recordEvent('disks.flip', node);
      fake(node).damage = 'flipped';
    },
    usedBytes: async (node) => fake(node).bytes,
    // It syncs whenever someone looks.
    async syncs(node) {
      const beganNs = clock.nowNs();
      const level = harmed.get(diskSlowed.name)!.get(node.name) as { readonly syncMs: number } | undefined;
      const tookMs = 0.5 + (level?.syncMs ?? 0);
      synced.push({ node: node.name, beganNs, endedNs: beganNs + tookMs * 1e6 });
      return synced.filter((sync) => sync.node === node.name);
    },
    async logDigest(node) {
      const { bytes, damage, state } = fake(node);
      // One that runs writes all the time, while it can.
      const written = state === 'running' && !isHarmed(node, diskFull) ? clock.nowNs() : 'nothing';
      return `${bytes} ${damage} ${written}`;
    },
  };

  const blocks: BlockDisks = {
    async damage(node) {
      idle(node);
      recordEvent('disks.damage-blocks', node);
      fake(node).hasTrueBlocks = false;
    },
    digests: async (node) => ({ a: fake(node).hasTrueBlocks ? 'a' : 'b' }),
  };

  /** What comes of harm beyond that it is there. */
  const effects: Readonly<Record<string, (node: ClusterNode, level: never) => void>> = {
    [slowed.name](node, { stoppedMs, runningMs }: Turns) {
      const slowedLife = identityOf(node).startTime;
      const isOn = (): boolean => isHarmed(node, slowed) && identityOf(node).startTime === slowedLife;
      become(node, 'paused');
      system.leadsInSilence(fake(node));
      void clock.sleep(FAILOVER_MS).then(() => {
        const other = system.nodes.find(({ name, state }) => name !== node.name && state === 'running');
        if (flaws.trustsTheSlow || !isHarmed(node, slowed) || other === undefined) return;
        system.isGivenUp(fake(node), 'timeout');
        const said = { event: 'leader-skipped', value: { leader: node.index }, honest: true, time: clock.nowNs() };
        history.nodeEvent({ node: other.name, ...said });
      });
      void (async () => {
        while (isOn() && fake(node).state !== 'gone') {
          await clock.sleep(stoppedMs);
          if (isOn() && fake(node).state === 'paused') become(node, 'running');
          await clock.sleep(runningMs);
          if (isOn() && fake(node).state === 'running') become(node, 'paused');
        }
      })();
    },
    [stopArmed.name](node, { event }: ArmedStop) {
      // One that is gone is armed for its next life.
      const { neverReachesEvents = false } = flaws;
      if (neverReachesEvents === true || neverReachesEvents === node.name || fake(node).state === 'gone') return;
      void clock.sleep(40).then(() => {
        if (!harmed.get(stopArmed.name)!.delete(node.name) || fake(node).state !== 'running') return;
        if (event === 'proposed') system.proposesInSilence(fake(node));
        become(node, 'paused');
      });
    },
  };
  const meansOf = (name: string): Means => ({
    async apply(node, level) {
      if (flaws.killDoesNothing && name !== stopArmed.name) return;
      harmed.get(name)!.set(node.name, level);
      effects[name]?.(node, level);
    },
    async lift(on, begins) {
      if (harmed.get(name)!.delete(on)) begins();
    },
    on: async () => [...harmed.get(name)!.keys()],
  });
  const harms = harming({
    means: {
      ...Object.fromEntries(lastingHarms.map(({ name }) => [name, meansOf(name)])),
      'disks.flip': {
        async lift(name) {
          if (fake({ name }).state === 'gone') await disks.wipe(fake({ name }));
        },
      },
    },
    identityOf,
    lives: (process) => (nodeOf(process) ?? { state: 'gone' }).state !== 'gone',
    history,
  });

  const undo = async (wanted: Undo): Promise<void> => {
    if (wanted.undo === flaws.undoFails) throw new Error('it cannot be undone');
    await clock.sleep(1);
    undone.push(wanted);
    if (wanted.undo === 'processes.start') await processes.start(fake({ name: wanted.node }));
    if (wanted.undo === 'processes.resume') {
      const node = nodeOf(wanted.process);
      if (node?.state === 'paused') await processes.resume(node);
    }
    if (wanted.undo === 'lift') await harms.lift(wanted);
  };

  return {
    system,
    undone,
    get isStopped() {
      return isStopped;
    },
    nodes: system.nodes,
    tolerance: fakeTarget.tolerance(size),
    clock,
    random: createRandom(seed),
    processes,
    disks,
    harms,
    controls: { blocks },
    client: (node) => system.client(node),
    observe: async (withinMs) => {
      const silent = system.nodes.some(({ state }) => state === 'paused');
      await clock.sleep(silent ? withinMs : 1);
      return system.nodes.map((node) =>
        node.state === 'running'
          ? {
              node,
              answered: true,
              leader: system.leader.name,
              height: system.heightOf(node),
              condition: isHarmed(node, diskFull) ? 'failing' : 'voting',
              underWay: flaws.neverFinishes ? 1 : 0,
            }
          : { node, answered: false },
      );
    },
    undo,
    async residue() {
      const paused = system.nodes
        .filter(({ state }) => state === 'paused')
        .map(({ name }) => ({ kind: 'process', what: `${name} is paused`, remedy: 'resume it' }));
      return flaws.residue === undefined
        ? paused
        : [...paused, { kind: 'rule', what: flaws.residue, remedy: 'remove it' }];
    },
    holdings: async () =>
      new Map(
        system.nodes
          .filter(({ state }) => state === 'running')
          .map(({ name }) => [name, { descriptors: 10 + (flaws.leaks ? undone.length * 5 : 0), threads: 4 }]),
      ),
    host: async () => ({ cores: 2, kernel: 'fake', load: 0, starvedMs: flaws.starvedMs ?? 0 }),
    async stop() {
      isStopped = true;
    },
  };
}
