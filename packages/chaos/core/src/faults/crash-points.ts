import * as z from 'zod';
import { describeSelection } from '../cluster/selection.ts';
import type { Crash, DiskActivity, DiskOperation, WriteStep } from '../cluster/volumes.ts';
import type { Fault, Proof } from './fault.ts';
import { faultDataSchema } from './fault-options.ts';
import { CALL_WITHIN_MS, onFuseDisk, VictimDisks } from './volume-fault.ts';

export const crashPointsSchema = faultDataSchema('crash-points', {
  /** The most power failures. */
  limit: z.int().min(1).max(200).default(16),
  /** Absent: the crash states of both. */
  filesystem: z.enum(['xfs', 'ext4']).exactOptional(),
});

type State = Pick<Crash, 'keep' | 'filesystem'>;
type Point = State & { readonly step: WriteStep };

const state = (keep: State['keep'], filesystem: State['filesystem'] = 'xfs'): State => ({ keep, filesystem });

/** The crash states after a call, the most revealing first. */
function statesAfter(operation: DiskOperation): readonly State[] {
  if (operation === 'sync') return [state('nothing')];
  if (operation === 'write') return [state('random'), state('metadata', 'ext4'), state('all'), state('nothing')];
  return [state('metadata'), state('nothing')];
}

/** A step this much rarer than the most frequent one belongs to no single write, and may never come again. */
const RARE = 1 / 10;
/** A frequent step is let pass a few times, so that each incarnation acknowledges some writes. */
const nthOf = ({ count }: WriteStep): number => Math.min(5, Math.ceil(count / 20));

/** Each step gets its first crash state before any gets its second. */
function pointsOf(activity: readonly DiskActivity[], filesystem?: State['filesystem']): readonly Point[] {
  const seen = activity.flatMap(({ steps }) => steps).sort((one, other) => other.count - one.count);
  const steps = seen.filter(
    ({ id, count }, place) => count >= RARE * seen[0]!.count && seen.findIndex((step) => step.id === id) === place,
  );
  return steps
    .flatMap((step) => statesAfter(step.operation).map((one, turn) => ({ ...one, step, turn })))
    .sort((one, other) => one.turn - other.turn)
    .map(({ turn, ...point }) => ({ ...point, filesystem: filesystem ?? point.filesystem }));
}

/** Finds the calls that a write consists of, and cuts the power after each of them in turn. The nodes restart in between. */
export function crashPoints(options: Omit<z.input<typeof crashPointsSchema>, 'kind'>): Fault {
  const data = crashPointsSchema.parse({ ...options, kind: 'crash-points' });
  const { nodes, limit, filesystem } = data;
  return {
    ...onFuseDisk,
    timeoutMs: limit * onFuseDisk.timeoutMs,
    name: data.kind,
    wording: { nodes: 'cut off from power at each step of a write' },
    data,
    nodes,
    describe: () => `cut the power of ${describeSelection(nodes)} at each step of a write`,

    async inject(cluster, victims, healing): Promise<Proof> {
      const disks = new VictimDisks(cluster, victims);
      const activity = await disks.until(({ steps }) => steps.some(({ count }) => count >= 3));
      const points = pointsOf(activity, filesystem);
      if (points.length === 0) throw new Error(disks.whyUnused(activity) ?? 'no step of a write came twice');

      const tried: (State & { readonly at: string })[] = [];
      const missed = new Set<string>();
      for (const { step, ...crash } of points.slice(0, limit)) {
        if (missed.has(step.id)) continue;
        const round = healing.scope();
        await disks.planRestart(round);
        await disks.set(round, { freeze: { step: step.id, nth: nthOf(step), when: 'after' } });
        await disks.untilHit('freeze');
        const losses = await disks.powerOff(round, crash.keep, crash.filesystem);
        const at = losses.find(({ hits }) => hits.freeze)?.hits.freeze?.first;
        if (at === undefined) missed.add(step.id);
        else tried.push({ at, ...crash });
        await round.now();
        if ((await disks.running()) < disks.nodes.length || missed.size > 2) break;
      }
      const evidence = { tried, missed: [...missed], untried: points.length - tried.length };
      if (missed.size <= 2 && tried.length > missed.size) return { proved: true, evidence };
      const late = `did not come again within ${CALL_WITHIN_MS / 1_000} s`;
      return { proved: false, reason: `the calls "${[...missed][0]}" ${late}` };
    },

    prove: async (_cluster, _victims, proof) => proof as Proof,
  };
}
