import type { LinkTraffic, Service } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Application } from './application.ts';
import { APP_SUITE } from './experiment.ts';
import { byRole } from './suite.ts';

export const QUICK_EXPERIMENTS = 4;

/** Each list names the scenarios that ask one question, the best first. A hosting offers only some of them. */
const OUTAGE = ['down', 'deleted', 'partitioned', 'silent'];
const CRASH = ['killed', 'deleted'];
const SHUTDOWN = ['stopped', 'deleted', 'evicted'];

const databaseName = /(^|-)(db|database|store|pg)\d*($|-)|postgres|sql|maria|mongo/;
const cacheName = /cache/;

/**
 * The experiments of an application in the order of what they tell: first an outage of each store that the entry's requests reach,
 * and the stated promises, then the entry, then the rest.
 * @param runnable the names of the experiments to rank; those of no service are left out
 * @param traffic the bytes on each link during some requests. Absent: the description gives a first guess.
 */
export function quickNames(
  application: Application,
  runnable: readonly string[],
  traffic?: readonly LinkTraffic[],
): readonly string[] {
  const { without = {} } = application.requests.promises ?? {};
  const [once] = application.operations.flatMap((one) => one.once ?? []);
  const [becomes] = application.operations.flatMap((one) => one.becomes ?? []);
  const [called, uncalled, servers] = byRole(application);
  const dependencies = called.filter(({ isTool }) => !isTool);
  const workers = uncalled.filter(({ isTool }) => !isTool);
  const named = (services: readonly Service[], ...scenarios: readonly string[]): readonly string[] =>
    services.flatMap(
      ({ name }) => scenarios.map((one) => `${APP_SUITE}/${name}-${one}`).find((one) => runnable.includes(one)) ?? [],
    );
  const bytesOf = (one: Service, others: readonly Service[] = application.services): number =>
    (traffic ?? [])
      .filter(({ from, to }) => others.some((other) => joins(one, other, from, to) || joins(one, other, to, from)))
      .reduce((sum, { bytes }) => sum + bytes, 0);
  const busiestFirst = (services: readonly Service[]) =>
    services.toSorted((one, other) => bytesOf(other) - bytesOf(one) || guessFor(other) - guessFor(one));
  const isUsed = (one: Service): boolean => traffic === undefined || bytesOf(one) > 0;

  // Containers also show the calls that no description tells.
  const reached = new Set([...servers, ...dependencies.filter((one) => bytesOf(one, servers) > 0)]);
  for (const caller of reached) {
    for (const callee of dependencies.filter(({ name }) => caller.calls?.includes(name)))
      if (traffic === undefined || bytesOf(callee, [caller]) > 0) reached.add(callee);
  }
  const onPath = busiestFirst(dependencies.filter((one) => reached.has(one)));
  // A service behind a proxy passes the requests on, and keeps nothing.
  const stores = onPath.filter(
    ({ calls = [], isBackend }) => !isBackend && !onPath.some(({ name }) => calls.includes(name)),
  );
  const behind = busiestFirst(dependencies.filter((one) => !reached.has(one) && isUsed(one)));
  // A store that no other service names counts as a worker.
  const unnamed = busiestFirst(workers.filter((one) => bytesOf(one, servers) > 0));
  const busy = busiestFirst(workers.filter(isUsed));
  const counted = dependencies.find(({ name }) => name === once?.ask?.service) ?? stores[0];

  const backends = onPath.filter(({ isBackend }) => isBackend);

  const ranked = [
    ...named(stores, ...OUTAGE),
    ...named(stores.length === 0 ? unnamed : [], ...CRASH),
    ...named(once === undefined || counted === undefined ? [] : [counted], 'answer-lost'),
    ...named(
      dependencies.filter(({ name }) => Object.hasOwn(without, name)),
      'silent',
      'partitioned',
    ),
    ...named(becomes === undefined ? [] : busiestFirst(workers).slice(0, 1), ...CRASH),
    ...named(backends, ...SHUTDOWN),
    ...named(backends.length > 0 ? [] : servers, application.hosting.stopScenario ?? 'stopped', ...SHUTDOWN),
    ...named(onPath, ...OUTAGE),
    // The database behind a queue goes before the workers, of which there may be many.
    ...named(
      behind.filter((one) => guessFor(one) > 0),
      ...OUTAGE,
    ),
    ...named([...unnamed, ...busy], ...CRASH),
    ...named(behind, ...OUTAGE),
    ...named(backends.length > 0 ? servers : [], ...SHUTDOWN),
    ...named(servers, ...CRASH),
    ...['answer-lost', 'silent', 'slow'].flatMap((scenario) => named(onPath, scenario)),
    ...named(workers, ...CRASH),
    ...named(dependencies, ...OUTAGE),
    ...named(uncalled, ...CRASH),
    ...named(called, ...OUTAGE),
  ];
  return [...new Set(ranked)];
}

const joins = (one: Service, other: Service, from: string, to: string): boolean =>
  one !== other && one.nodes.includes(from) && other.nodes.includes(to);

/** How likely a service is to hold the application's data. */
function guessFor({ name, protocol }: Service): number {
  if (traitsOf(protocol ?? 'unknown').hasTransactions || databaseName.test(name)) return 1;
  return cacheName.test(name) ? -1 : 0;
}
