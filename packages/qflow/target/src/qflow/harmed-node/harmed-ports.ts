import type { Lies } from '@qflow/plugin';
import type { Ports } from '@qflow/ports';
import type { Located } from './false-ends.ts';
import type { Injectors } from './follow-harm.ts';
import { lyingPort } from './lying-port.ts';

/** What a node does to itself by its ports alone, on a machine and in a simulated world. */
export function harmedPorts(ports: Ports, place: Located): { readonly ports: Ports; readonly injectors: Injectors } {
  const byzantineNode = lyingPort(ports, place);
  return {
    ports: byzantineNode.ports,
    injectors: {
      'byzantine.lie': {
        set: (level: { readonly lies: Lies } | null) => byzantineNode.tell(level?.lies ?? null),
        account: () => ({ ...byzantineNode.told() }),
      },
    },
  };
}
