import { type Checker, fail, pass } from '@qflow/checkers';
import { type CallTraffic, type Service, valuesOfEvents } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { storeProtocolOf } from '../state/dependencies.ts';

export const IDLE_STORES_EVENT = 'idle-stores';

export interface IdleStores {
  readonly names: readonly string[];
  /** No database is in use, so the application keeps its data where no rewind reaches. */
  readonly hasNoDatabase: boolean;
}

/** The described stores that have not carried a byte of the application. @param called the stores that it has called past the proxies */
export function idleStoresOf(
  services: readonly Service[],
  traffic: readonly CallTraffic[],
  called: ReadonlySet<string> = new Set(),
): IdleStores {
  const stores = services.filter((one) => !one.isTool && storeProtocolOf(one, traffic) !== undefined);
  const uses = (caller: Service, { nodes }: Service): boolean =>
    traffic.some(({ from, to, protocol }) => protocol !== null && caller.nodes.includes(from) && nodes.includes(to));
  // The calls of a pooler count only if the application calls the pooler.
  const used = new Set(services.filter((one) => called.has(one.name) || (!one.isTool && !stores.includes(one))));
  for (const caller of used) for (const store of stores) if (uses(caller, store)) used.add(store);
  const databases = stores.filter((one) => !traitsOf(storeProtocolOf(one, traffic)!).usuallyCaches);
  const main = databases.length > 0 ? databases : stores;
  const hasNoDatabase = main.length > 0 && !main.some((one) => used.has(one));
  const idle = (hasNoDatabase ? main : stores).filter((one) => !used.has(one));
  return { names: idle.map(({ name }) => name), hasNoDatabase };
}

export const describeIdle = ({ names }: IdleStores): string =>
  `${names.join(' and ')} carried no byte of the application, which may use a store that the run has not made`;

const IDLE_ADVICE =
  'Put the address of that service into the variable that the application reads, and let no .env or settings file override it. Remove a service that the tests do not need.';

/** Replays would write to a database that the run does not know. @throws Error unless one of the run is in use */
export function refuseReplays(idle: IdleStores, advice = IDLE_ADVICE): void {
  if (idle.hasNoDatabase) throw new Error(`${describeIdle(idle)}, so no request was replayed. ${advice}`);
}

export const storesUsed: Checker = {
  name: 'stores-used',
  meaning: 'The application has called each described store.',
  onlyWarns: true,
  isFinalOnceFailed: true,
  advice: () => IDLE_ADVICE,
  check(history) {
    const [idle] = valuesOfEvents<IdleStores>(history, IDLE_STORES_EVENT);
    return idle === undefined ? pass() : fail(describeIdle(idle), []);
  },
};
