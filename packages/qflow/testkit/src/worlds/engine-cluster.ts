import type { HistoryEvent } from '@qflow/checkers';
import {
  type Answer,
  createNode,
  defaultLimits,
  type EngineConfiguration,
  initializeLog,
  type Node,
  type Operation,
  type Rules,
  soundRules,
} from '@qflow/engine';
import { createWorld, type World, type WorldSettings } from '@qflow/simulation';

export const clusterPlace = { cluster: 'world', epoch: 1 };

export interface EngineClusterSettings extends WorldSettings {
  readonly rules?: Rules;
  readonly timing?: Partial<EngineConfiguration['timing']>;
  readonly limits?: Partial<EngineConfiguration['limits']>;
}

/** The engine on every node of a world, with what its nodes said of their votes, certificates and blocks. */
export interface EngineCluster {
  readonly world: World;
  readonly nodes: Node[];
  readonly events: readonly HistoryEvent[];
  /** The next life of a node that is gone. */
  restart(index: number): void;
  /** Asks a node that lives; `answered` hears it. */
  ask(index: number, operation: Operation, answered?: (answer: Answer) => void): void;
  /** Asks node after node, `everyMs` apart, until `untilMs`; gives back how many were answered so far. */
  load(everyMs: number, untilMs: number): () => number;
}

const quick = { viewTimeoutMs: 120, greatestViewTimeoutMs: 960, blockIntervalMs: 10, resendMs: 60 };

export function engineCluster(settings: EngineClusterSettings): EngineCluster {
  const world = createWorld(settings);
  const events: HistoryEvent[] = [];
  const nodes: Node[] = [];
  let requests = 0;

  const configurationOf = (self: number): EngineConfiguration => ({
    ...clusterPlace,
    validators: world.size,
    self,
    timing: { ...quick, ...settings.timing },
    limits: { ...defaultLimits, ...settings.limits },
  });

  world.onTrace(({ atMs, node, event, value }) => {
    if (event === 'vote' || event === 'certificate' || event === 'finalized' || event === 'halted') {
      const time = Math.round(atMs * 1e6);
      events.push({ index: events.length, type: 'event', node: `n${node}`, event, value, honest: true, time });
    }
  });
  for (let index = 0; index < world.size; index += 1) {
    const ports = world.node(index);
    initializeLog(ports.storage, configurationOf(index), ports.crypto);
    nodes.push(createNode(ports, configurationOf(index), settings.rules ?? soundRules));
  }

  const cluster: EngineCluster = {
    world,
    nodes,
    events,
    restart(index) {
      nodes[index] = createNode(world.restart(index), configurationOf(index), settings.rules ?? soundRules);
    },
    ask(index, operation, answered = () => undefined) {
      const node = nodes[index];
      if (node !== undefined && world.isAlive(index)) {
        const sequence = requests;
        requests += 1;
        const request = {
          client: `c${sequence % 20}`,
          sequence,
          expiresAfterView: node.status().view + 1_000,
          operation,
        };
        node.submit(request, answered);
      }
    },
    load(everyMs, untilMs) {
      let answered = 0;
      const work = world.random.stream('load');
      const turn = (): void => {
        if (world.clock.monotonicMs() < untilMs) {
          const key = `k${work.between(0, 9)}`;
          const operation: Operation =
            work.unit() < 0.5 ? { kind: 'write', key, value: `v${requests}` } : { kind: 'read', key };
          cluster.ask(work.between(0, world.size - 1), operation, () => {
            answered += 1;
          });
          world.clock.after(everyMs, turn);
        }
      };
      turn();
      return () => answered;
    },
  };
  return cluster;
}
