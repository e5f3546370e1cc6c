import type { HistoryRecorder } from '@qflow/core';
import type { RunawaysSeen } from './controls.ts';

type NodeEvent = Pick<Parameters<HistoryRecorder['nodeEvent']>[0], 'node' | 'event' | 'value'>;

/** What nodes say, as it comes, of flows that were handed in to run away. */
export interface RunawayWatch {
  /** Told of every event of every node. */
  note(event: NodeEvent): void;
  /** From now on, executions of this flow count as the owner's. */
  expect(flow: string, owner: string): void;
  /** Names of the executions that began, and have not ended. */
  underWay(owner: string): readonly string[];
  seen(owner: string): RunawaysSeen;
}

interface Execution {
  readonly flow: string;
  readonly owner: string;
  hasEnded: boolean;
}

/** Reads the events `execution-started`, `execution-ended`, `step-started`, `step-finished`, and `started` of a node. */
export function watchRunaways(): RunawayWatch {
  const owners = new Map<string, string>();
  const executions = new Map<string, Execution>();
  const begun = new Set<string>();
  /** By owner and node: what it has to run now, and the most that it ever had. */
  const running = new Map<string, Map<string, { readonly now: Set<string>; most: number }>>();

  const placeOf = (owner: string, node: string) => {
    const places = running.get(owner) ?? new Map();
    running.set(owner, places);
    const place = places.get(node) ?? { now: new Set<string>(), most: 0 };
    places.set(node, place);
    return place;
  };
  const forget = (name: string, { owner }: Execution): void => {
    for (const { now } of running.get(owner)?.values() ?? []) {
      now.delete(name);
    }
  };

  return {
    note({ node, event, value }) {
      if (event === 'started') {
        for (const places of running.values()) {
          places.get(node)?.now.clear();
        }
        return;
      }
      const { execution: name = '', flow = '' } = (value ?? {}) as {
        readonly execution?: string;
        readonly flow?: string;
      };
      const owner = owners.get(flow);
      if (event === 'execution-started' && owner !== undefined && !executions.has(name)) {
        executions.set(name, { flow, owner, hasEnded: false });
      }
      const execution = executions.get(name);
      if (execution === undefined || execution.hasEnded) {
        return;
      }
      if (event === 'execution-ended') {
        execution.hasEnded = true;
        forget(name, execution);
      } else if (event === 'step-started') {
        begun.add(execution.flow);
        const place = placeOf(execution.owner, node);
        place.now.add(name);
        place.most = Math.max(place.most, place.now.size);
      } else if (event === 'step-finished') {
        placeOf(execution.owner, node).now.delete(name);
      }
    },
    expect: (flow, owner) => void owners.set(flow, owner),
    underWay: (owner) =>
      [...executions].filter(([, one]) => one.owner === owner && !one.hasEnded).map(([name]) => name),
    seen(owner) {
      return {
        begun: new Set([...begun].filter((flow) => owners.get(flow) === owner)),
        underWay: [...executions.values()].filter((one) => one.owner === owner && !one.hasEnded).length,
        mostAtOnce: new Map([...(running.get(owner) ?? [])].map(([node, { most }]) => [node, most])),
      };
    },
  };
}
