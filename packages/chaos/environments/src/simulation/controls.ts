import type {
  ClusterNode,
  DiskControl,
  HistoryRecorder,
  Means,
  PreparedTarget,
  ProcessControl,
  RunClock,
} from '@qflow/core';
import { DiskUntouched, NodeIsDown } from '@qflow/host';
import type { Json, Random } from '@qflow/ports';
import type { World } from '@qflow/simulation';
import { nthOf } from '../nth-of.ts';
import type { SlowedProcess } from '../turns.ts';
import type { SimulatedNode } from './simulated-node.ts';

type NodeOf = (node: ClusterNode) => SimulatedNode;
type FaultEvents = Pick<HistoryRecorder, 'faultEvent'>;

/** A killed node that does nothing for so long dies where it stands. */
const idleMs = 5;

/** How killed nodes die. */
interface Deaths {
  /** Calls that one may still make, at most: see `Conditions`. Null: none. */
  readonly lastCalls: number | null;
  readonly random: Random;
  readonly clock: Pick<RunClock, 'sleep'>;
}

export function processControl(
  nodeOf: NodeOf,
  history: FaultEvents,
  { lastCalls, random, clock }: Deaths,
): ProcessControl {
  function living(node: ClusterNode, action: string): SimulatedNode {
    const found = nodeOf(node);
    if (found.state() === 'gone') {
      throw new NodeIsDown(node, action);
    }
    record(action, found);
    return found;
  }

  function record(action: string, { node, identity }: SimulatedNode): void {
    const value = { node: node.name, process: { ...identity() } satisfies Json };
    history.faultEvent({ f: `processes.${action}`, value, phase: 'invoked' });
  }

  return {
    identityOf: (node) => nodeOf(node).identity(),
    state: async (node) => nodeOf(node).state(),
    async kill(node) {
      const dying = living(node, 'kill');
      if (lastCalls !== null) {
        dying.crashAfter(random.between(0, lastCalls));
        await clock.sleep(idleMs);
      }
      if (dying.state() !== 'gone') {
        dying.crash();
      }
    },
    async terminate(node) {
      if (nodeOf(node).state() === 'paused') {
        throw new Error(`${node.name} is paused: it would take notice of SIGTERM only once it is resumed`);
      }
      living(node, 'terminate').terminate();
      return { exitCode: 0, tookMs: 0 };
    },
    pause: async (node) => living(node, 'pause').pause(),
    resume: async (node) => living(node, 'resume').resume(),
    async start(node) {
      nodeOf(node).start();
      record('restart', nodeOf(node));
    },
  };
}

/** @param log the one that is torn or flipped */
export function diskControl(
  nodeOf: NodeOf,
  world: World,
  log: PreparedTarget['inProcessLog'],
  history: FaultEvents,
): DiskControl {
  function idle(node: ClusterNode) {
    const state = nodeOf(node).state();
    if (state !== 'gone') {
      throw new DiskUntouched(node, `the node is ${state}; stop it first`);
    }
    return world.disk(node.index);
  }

  /** Among those that have a middle. Files in folders are no logs. */
  function nameOf(node: ClusterNode, which: number | undefined): string {
    const logs = [...world.disk(node.index).contents()].filter(([name, records]) => records > 1 && !name.includes('/'));
    const named = typeof log === 'function' ? log(node.index) : log;
    return (which === undefined ? undefined : nthOf(logs, which)?.[0]) ?? named ?? '';
  }

  function logOf(
    node: ClusterNode,
    leastRecords: number,
    which: number | undefined,
  ): { readonly name: string; readonly records: number } {
    const contents = idle(node).contents();
    const name = nameOf(node, which);
    const records = contents.get(name) ?? 0;
    if (records < leastRecords) {
      throw new DiskUntouched(node, `its log "${name}" holds ${records} records, and ${leastRecords} are needed`);
    }
    return { name, records };
  }

  const recordEvent = (f: string, node: ClusterNode, more: Readonly<Record<string, number | string>> = {}) =>
    history.faultEvent({ f, value: { node: node.name, ...more }, phase: 'invoked' });

  const filesOf = (node: ClusterNode, folder: string): readonly string[] =>
    [...world.disk(node.index).contents()]
      .filter(([name, records]) => name.startsWith(`${folder}/`) && records > 0)
      .map(([name]) => name);

  return {
    async wipe(node) {
      idle(node).wipe();
      recordEvent('disks.wipe', node);
    },
    async tear(node, which) {
      const { name, records } = logOf(node, 1, which);
      world.disk(node.index).leaveTornRecord(name);
      recordEvent('disks.tear', node, { afterRecords: records, ...(which === undefined ? {} : { log: name }) });
    },
    async flip(node, which) {
      const { name } = logOf(node, 2, which);
      // The last whole one would be taken for the beginning of what a crash has torn.
      const records = world.disk(node.index).wholeRecords(name);
      if (records < 2) {
        throw new DiskUntouched(node, `its log "${name}" holds ${records} whole records, and 2 are needed`);
      }
      const record = (records - 1) >> 1;
      world.disk(node.index).damage(name, record);
      recordEvent('disks.flip', node, { record, ...(which === undefined ? {} : { log: name }) });
    },
    syncs: async (node) =>
      world
        .disk(node.index)
        .syncs()
        .map(({ beganMs, endedMs }) => ({
          beganNs: Math.round(beganMs * 1e6),
          endedNs: Math.round(endedMs * 1e6),
        })),
    usedBytes: async (node) => world.disk(node.index).usedBytes(),
    logDigest: async (node, which) => world.disk(node.index).digest(nameOf(node, which)),
    files: {
      async damage(node, folder, { removed, swapped }) {
        const disk = idle(node);
        for (const file of removed) disk.remove(`${folder}/${file}`);
        for (const [one, other] of swapped) disk.swap(`${folder}/${one}`, `${folder}/${other}`);
      },
      async digests(node, folder) {
        const disk = world.disk(node.index);
        return Object.fromEntries(
          filesOf(node, folder).map((file) => [file.slice(folder.length + 1), disk.digest(file)]),
        );
      },
    },
  };
}

/** Stops one life of a node, and lets it go on. */
export function simulatedTurns(node: SimulatedNode, after: SlowedProcess['after']): SlowedProcess {
  const { pid } = node.identity();
  const isThere = (): boolean => node.state() !== 'gone' && node.identity().pid === pid;
  return {
    stop() {
      if (isThere() && node.state() === 'running') {
        node.pause();
      }
      return isThere();
    },
    goOn() {
      if (isThere() && node.state() === 'paused') {
        node.resume();
      }
      return isThere();
    },
    after,
    async resume() {
      if (isThere()) {
        goOn(node);
      }
    },
  };
}

export function goOn(node: SimulatedNode | undefined): void {
  if (node?.state() === 'paused') {
    node.resume();
  }
}

/** Harm that nodes do to themselves, or that the world does in their place. */
export const selfHarm = (name: string, nodes: readonly SimulatedNode[]): Means => ({
  async apply(node, level) {
    nodes[node.index]!.harm(name, level);
    return undefined;
  },
  async lift(on, begins) {
    const node = nodes.find((found) => found.node.name === on);
    if (node?.harms().includes(name)) {
      begins();
      node.harm(name, null);
    }
  },
  on: async () => nodes.filter((node) => node.harms().includes(name)).map(({ node }) => node.name),
  account: async (node) => nodes[node.index]!.life()?.harmed?.account(name) ?? null,
});
