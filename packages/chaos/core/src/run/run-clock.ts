import type { Cluster } from '../cluster/cluster.ts';

/**
 * The cluster by a clock that stands still once the run is over: whoever sleeps by it then never wakes. A fault that looks again and
 * again for what never comes would go on for ever, and in virtual time without a pause.
 */
export function whileItRuns(
  cluster: Cluster,
  added: Partial<Cluster> = {},
): { readonly cluster: Cluster; end(): void } {
  let isOver = false;
  const goOn = (): Promise<void> | undefined => (isOver ? new Promise(() => undefined) : undefined);
  const clock: Cluster['clock'] = {
    nowNs: () => cluster.clock.nowNs(),
    sleep: async (delayMs, signal) => {
      await (goOn() ?? cluster.clock.sleep(delayMs, signal));
      await goOn();
    },
  };
  const replaced = { ...added, clock };
  const member = (name: PropertyKey): unknown => {
    const value = Reflect.get(Object.hasOwn(replaced, name) ? replaced : cluster, name);
    return typeof value === 'function' ? value.bind(cluster) : value;
  };
  return {
    // All else is the cluster's own, as it is at the time. One that a user wrote may be frozen, or have private fields.
    cluster: new Proxy({} as Cluster, {
      get: (_, name) => member(name),
      has: (_, name) => name in cluster,
      ownKeys: () => Reflect.ownKeys(cluster),
      getOwnPropertyDescriptor: (_, name) =>
        Object.hasOwn(cluster, name) ? { value: member(name), enumerable: true, configurable: true } : undefined,
    }),
    end() {
      isOver = true;
    },
  };
}
