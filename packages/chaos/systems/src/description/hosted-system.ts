import type { Checker } from '@qflow/checkers';
import {
  type Client,
  clusterNodesOf,
  type PlannedOperation,
  type PreparedTarget,
  type PrepareRequest,
  type Service,
  serversOf,
} from '@qflow/core';
import { requestsHeld } from '@qflow/suites';
import { applicationFrom, hasOnlyTraffic, isItemKey, newKey, valueFor } from '../application/application.ts';
import type { DescribedTarget } from '../application/described.ts';
import { FirstRequests } from '../application/first-requests.ts';
import { withinOutside } from '../application/outside.ts';
import { firstItems } from '../application/preflight.ts';
import { readyClient } from '../application/ready-client.ts';
import { withSingleRequests } from '../application/single-client.ts';
import { ITEMS } from '../application/workload.ts';
import { Written } from '../application/written.ts';
import { httpClient } from '../http/client.ts';
import { Conventions } from '../http/conventions.ts';
import { Elements } from '../http/elements.ts';
import type { Hosting } from '../http/hosting.ts';
import { calledAt } from '../http/leader.ts';
import { HttpObserver } from '../http/observe.ts';
import { placeholdersOf } from '../http/request-rules.ts';
import { headersFor, holesOf, sourceOf } from '../http/request-template.ts';
import type { Requests } from '../http/requests.ts';
import { sender } from '../http/sender.ts';
import { Session } from '../http/session.ts';
import { storeOperationsIn } from '../http/store-operations.ts';
import { loadTls } from '../http/tls.ts';
import { chainWasRead, whyNoBlock, withChain } from '../operations/chain.ts';
import { workloadsOf } from '../operations/operations.ts';
import { nameOf } from '../operations/perform.ts';
import { withSlowRequests } from '../operations/slow.ts';
import { noMisplacedValues } from '../system/misplaced.ts';
import { named, namingFor } from '../system/naming.ts';
import type { OwnSystem } from '../system/own-system.ts';
import { readBack } from '../system/preflight.ts';
import { termsOf } from '../system/terms.ts';
import { answersUnderstood } from '../system/understood.ts';
import { MOST_PRINTED } from './services/prepare.ts';
import { storeClient } from './store/client.ts';
import { TRY_CONFLICT, whyConflictPasses } from './store/conflicts.ts';
import { operationsOver } from './store/operations.ts';

/** Adds the clients and checks of a description to its hosting. */
export function hostedSystem(
  requests: Requests,
  hosting: Hosting,
  secrets = hosting.secrets ?? new Set<string>(),
): OwnSystem & { readonly checks: readonly Checker[] } {
  const { name, version, login, setup, rate, read, write, cas, mismatch, ready, leader, chain } = requests;
  const { target, directory, hint, program, experiments = [], metrics = [] } = hosting;
  const headers = { ...hosting.headers, ...requests.headers };
  const wanted = placeholdersOf(requests);
  const nodes = clusterNodesOf(target, target.attached?.nodes ?? target.size ?? 1);
  const servers = serversOf({ nodes, services: target.services });
  const called = hosting.called ?? (() => calledAt(servers.map(({ name }) => ({ name, host: name, ports: [] }))));
  const elements = new Elements();
  const tls = requests.tls && loadTls(requests.tls, directory);
  const observer = new HttpObserver({ ready, leader, headers: headersFor(headers, {}), tls, called, hint });
  const services = target.services ?? [{ name: 'server', nodes: nodes.map((node) => node.name), tolerance: 0 }];
  const application = { tls, secrets, ...applicationFrom(requests, hosting, services) };
  const conventions = application.operations[0]?.conventions ?? new Conventions(requests);
  const operations = operationsOver(requests);
  const terms = termsOf(requests);
  const promises = { ...terms.promises, ...(requests.events?.clockAt && { logicalClocks: true }) };
  const isApplication = !isStore(requests, services);
  const stepListeners = new Set<(key: string, text: string) => void>();
  const onStep = (key: string, text: string): void => {
    for (const listener of stepListeners) listener(key, text);
  };

  async function prepare(request: PrepareRequest): Promise<PreparedTarget> {
    const { run } = request;
    let printed = '';
    // Only `before` asks for its output. The last line of another job must not take the place of its fields.
    const listening = (also: (text: string) => void) => (text: string) => {
      also(text);
      printed = (printed + text).slice(-MOST_PRINTED);
    };
    const prepared = await target.prepare(
      run === undefined
        ? request
        : { ...request, run: (job) => run({ ...job, ...(job.onOutput && { onOutput: listening(job.onOutput) }) }) },
    );
    printed += prepared.beforeOutput ?? '';
    // A hosting tells the addresses of its latest deployment, and this one may run beside a later one.
    const addresses = hosting.deployments && called();
    const naming = namingFor(request.runId);
    const written = new Written(request.seed);
    const firstRequests = new FirstRequests();
    const key = newKey();
    const own = { key, value: valueFor(key, 1), uuid: written.uuidOf(key) };
    const newSession = () =>
      new Session({
        login: login ?? [],
        setup: setup ?? [],
        wanted,
        own,
        printed: () => printed.trimEnd().split('\n').at(-1)!,
        secrets,
        onStep(...step) {
          firstRequests.afterStepOfSession();
          onStep(...step);
        },
      });
    const options = { session: newSession(), headers, called: () => addresses ?? called(), tls };
    const ofStore = { ...options, templates: { read: read!, write, cas }, naming, elements, conventions, mismatch };
    const { firstStart } = prepared;
    return {
      ...prepared,
      firstStart: firstStart && {
        ...firstStart,
        initialize(copy) {
          options.session = newSession();
          return firstStart.initialize(copy);
        },
      },
      client(client) {
        const route = { ...client, servers };
        if (hosting.tests) return withoutServer;
        if (hasOnlyTraffic(application)) return readyClient(application, sender(options, route));
        const sending = sender(options, route);
        const ofItems = withSingleRequests(application, written, sending);
        const usual = isApplication
          ? firstRequests.watch(ofItems, sending)
          : split(({ key }) => isItemKey(key), ofItems, named(httpClient(ofStore, route), naming));
        if (Object.keys(operations).length === 0) return usual;
        const further = named(storeClient({ ...ofStore, operations, promises }, route), naming);
        return split((one) => one.f === TRY_CONFLICT || nameOf(one, operations) in operations, further, usual);
      },
      observe: async (node, endpoint, withinMs) =>
        hosting.tests === undefined && servers.some(({ index }) => index === node.index)
          ? { node, ...(await observer.observe(endpoint, withinMs, node.name)) }
          : (prepared.observe?.(node, endpoint, withinMs) ?? { node, answered: true }),
    };
  }

  const whole: DescribedTarget = {
    reports: [],
    ...target,
    ...terms,
    promises,
    ...(chain && withChain(chain.accusedAt !== undefined)),
    ...(requests.slow && withSlowRequests(target)),
    keys: {
      ...(!isApplication && keysOfStores),
      ...(requests.queue && { 'message-queue': 'queue.dequeue' }),
      ...target.keys,
    },
    startsWithinMs: target.startsWithinMs ?? requests.startsWithin,
    name,
    version,
    // An application's rate counts its writes, and as many reads come with them.
    ratePerSecond: rate && rate * (isApplication && application.operations.length > 0 ? 2 : 1),
    workloads: isApplication
      ? [ITEMS]
      : [
          ...(write === undefined ? [] : ['register', 'set', ITEMS]),
          ...(Object.keys(operations).length === 0 ? [] : workloadsOf(operations)),
        ],
    prepare,
    preflight: async (request) =>
      (await withinOutside(application, request.cluster, () =>
        request.workload.name === ITEMS ? firstItems(application, request) : conventions.tried(() => readBack(request)),
      )) ??
      (await whyConflictPasses(requests, keysOfStores[request.workload.name], request)) ??
      (chain ? await whyNoBlock(request) : null) ??
      observer.whyNoLeader(request),
    described: () => ({ application, isApplication, secrets, stepListeners }),
  };
  return {
    target: whole,
    ...(program === undefined ? {} : { program }),
    operations: ['read', 'write', ...(cas === undefined ? [] : ['cas'])],
    checks: [answersUnderstood(), noMisplacedValues(), ...(chain ? [chainWasRead()] : [])],
    experiments,
    metrics,
  };
}

/** For `Target.keys`. */
const keysOfStores: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    Object.entries({
      write: ['register', 'set'],
      transaction: ['list-append', 'rw-register', 'long-fork', 'transfers', 'transactions', 'spending'],
      lock: ['leases'],
      queue: ['message-log', 'message-queue'],
      counter: ['increments'],
      ids: ['unique-ids'],
      events: ['broadcast'],
      document: ['documents'],
      content: ['blocks'],
    }).flatMap(([key, workloads]) => workloads.map((workload) => [workload, key])),
  ),
  [requestsHeld.name]: 'slow',
};

/** Equal nodes that keep values under the tool's keys or have other operations of a store, and make none of an application's promises. */
function isStore(requests: Requests, services: readonly Service[]): boolean {
  const { read, write, operations, retried, invariant, promises = {} } = requests;
  const ofRead = read === undefined ? [] : holesOf(read);
  const hasRegisters = write !== undefined && ofRead.includes('key');
  const hasOthers = (read ?? write) === undefined && storeOperationsIn(requests).some((key) => key !== 'slow');
  return (
    (hasRegisters || hasOthers) &&
    (operations ?? retried ?? requests.traffic) === undefined &&
    !ofRead.some((hole) => hole === 'value' || sourceOf(hole) === 'write') &&
    !placeholdersOf(requests).includes('uuid') &&
    services.every(({ role = 'server' }) => role === 'server') &&
    (invariant ?? promises.invariant ?? promises.becomes ?? promises.once ?? promises.without) === undefined &&
    promises.honestErrors !== true
  );
}

/** The application lives only inside its tests, so nothing can be asked before or after them. */
const withoutServer: Client = { apply: async () => ({ type: 'ok', value: null }), close: () => undefined };

const split = (isOfFirst: (operation: PlannedOperation) => boolean, first: Client, second: Client): Client => ({
  apply: (operation, withinMs) => (isOfFirst(operation) ? first : second).apply(operation, withinMs),
  close() {
    first.close();
    second.close();
  },
});
