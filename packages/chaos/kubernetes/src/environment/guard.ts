import { labelsOfOptedIn } from './discover.ts';
import type { Budget } from './objects.ts';
import { isReady } from './objects.ts';
import type { Replica } from './replicas.ts';
import type { Session } from './session.ts';
import { untilClear } from './watch.ts';
import { covers } from './workloads.ts';

/** The status of a budget follows a pod's return with some delay. */
const BUDGET_WITHIN_MS = 15_000;

/** Runs an action that takes these replicas down. @throws Error when the cluster's present state forbids it */
export type Guard = <Result>(victims: readonly Replica[], action: () => Promise<Result>) => Promise<Result>;

/** Kubernetes applies disruption budgets to evictions alone. This applies them, as they are now, to the other faults. */
export function guardOf({ kubectl, options }: Session, replicas: readonly Replica[]): Guard {
  const underWay = new Set<Replica>();
  /** The budget's status still counts such a pod as healthy. */
  const isUncounted = (replica: Replica): boolean =>
    replica.pod !== undefined && isReady(replica.pod) && (underWay.has(replica) || replica.state !== 'running');

  return async (victims, action) => {
    async function reserve(): Promise<string | null> {
      const [budgets] = await Promise.all([
        kubectl.list<Budget>('poddisruptionbudgets'),
        options.namespace === undefined ? null : labelsOfOptedIn(kubectl),
      ]);
      const exhausted = budgets.find((budget) => {
        const isCovered = ({ workload }: Replica): boolean => covers(budget, workload.controller);
        const down = replicas.filter((one) => (victims.includes(one) || isUncounted(one)) && isCovered(one));
        return victims.some(isCovered) && down.length > (budget.status?.disruptionsAllowed ?? 0);
      });
      if (exhausted !== undefined) return `PodDisruptionBudget ${exhausted.metadata.name} allows no further disruption`;
      for (const victim of victims) underWay.add(victim);
      return null;
    }

    await untilClear(reserve, { withinMs: BUDGET_WITHIN_MS, everyMs: 500 });
    try {
      return await action();
    } finally {
      for (const victim of victims) underWay.delete(victim);
    }
  };
}
