import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { control, type FaultOptions, faultDataSchema } from './fault-options.ts';
import { provedState } from './proved-state.ts';

export const pauseSchema = faultDataSchema('pause', {});

/** Freezes nodes without closing their sockets, and resumes them to heal: to their peers they are slow, not gone. */
export function pause({ nodes }: FaultOptions): Fault {
  return {
    name: 'pause',
    wording: { nodes: 'paused' },
    data: { kind: 'pause', nodes },
    safe: true,
    needs: ['processes.pause'],
    nodes,
    describe: () => `pause ${describeSelection(nodes)}`,

    async inject(cluster, victims, healing) {
      const processes = control(cluster, 'processes');
      await Promise.all(
        victims.map((node) => healing.register({ undo: 'processes.resume', process: processes.identityOf(node) })),
      );
      await Promise.all(victims.map((node) => processes.pause(node)));
      return null;
    },

    prove: (cluster, victims) => provedState(cluster, victims, 'paused'),
  };
}
