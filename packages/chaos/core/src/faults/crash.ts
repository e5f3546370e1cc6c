import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { control, type FaultOptions, faultDataSchema } from './fault-options.ts';
import { provedState } from './proved-state.ts';

export const crashSchema = faultDataSchema('crash', {});

/** Kills nodes with SIGKILL, all at the same instant, and starts them again to heal. */
export function crash({ nodes }: FaultOptions): Fault {
  return {
    name: 'crash',
    wording: { nodes: 'killed' },
    data: { kind: 'crash', nodes },
    safe: true,
    needs: ['processes.kill', 'processes.restart'],
    nodes,
    describe: () => `kill ${describeSelection(nodes)} with SIGKILL`,

    async inject(cluster, victims, healing) {
      const processes = control(cluster, 'processes');
      await Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));
      await Promise.all(victims.map((node) => processes.kill(node)));
      return null;
    },

    prove: (cluster, victims) => provedState(cluster, victims, 'gone'),
  };
}
