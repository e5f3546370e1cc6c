import { firstDifference } from '@qflow/environments';
import type { Catalogues } from '@qflow/runner';
import { oneRun, overridden, type RunOrder } from '@qflow/runner';

/** Runs an order twice more, and names the first event in which the two differ. */
export async function breachOf(order: RunOrder, catalogues: Catalogues, signal: AbortSignal): Promise<string> {
  const { registry } = catalogues;
  const found = await firstDifference(order.seed, (_seed, journal) => {
    const simulation = () => registry.environment('simulation', { journal });
    const journalled = overridden(registry, { name: 'journalled simulation', environments: { simulation } });
    return oneRun(order, { ...catalogues, registry: journalled }, signal);
  });
  return (
    found?.message ?? 'Two more runs here were alike, event by event: look for what differs where the run was recorded.'
  );
}
