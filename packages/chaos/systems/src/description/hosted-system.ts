import type { Checker } from '@qflow/checkers';
import {
  type Client,
  clusterNodesOf,
  type PreparedTarget,
  type PrepareRequest,
  type Service,
  serversOf,
} from '@qflow/core';
import { applicationFrom, isItemKey } from '../application/application.ts';
import { itemClient } from '../application/client.ts';
import type { DescribedTarget } from '../application/described.ts';
import { firstItem } from '../application/preflight.ts';
import { ITEMS } from '../application/workload.ts';
import { Written } from '../application/written.ts';
import { httpClient } from '../http/client.ts';
import { Elements } from '../http/elements.ts';
import type { Hosting } from '../http/hosting.ts';
import { calledAt } from '../http/leader.ts';
import { HttpObserver } from '../http/observe.ts';
import { placeholdersOf } from '../http/request-rules.ts';
import { fieldsIn, headersFor, holesOf } from '../http/request-template.ts';
import type { Requests } from '../http/requests.ts';
import { sender } from '../http/sender.ts';
import { Session } from '../http/session.ts';
import { loadTls } from '../http/tls.ts';
import { noMisplacedValues } from '../system/misplaced.ts';
import { named, namingFor } from '../system/naming.ts';
import type { OwnSystem } from '../system/own-system.ts';
import { readBack } from '../system/preflight.ts';
import { termsOf } from '../system/terms.ts';
import { answersUnderstood } from '../system/understood.ts';

/** Adds the clients and checks of a description to its hosting. */
export function hostedSystem(
  requests: Requests,
  hosting: Hosting,
): OwnSystem & { readonly checks: readonly Checker[] } {
  const { name, version, login, rate, read, write, cas, mismatch, ready, leader } = requests;
  const { target, directory, hint, program, experiments = [], metrics = [] } = hosting;
  const headers = { ...hosting.headers, ...requests.headers };
  const nodes = clusterNodesOf(target, target.attached?.nodes ?? target.size ?? 1);
  const servers = serversOf({ nodes, services: target.services });
  const called = hosting.called ?? (() => calledAt(servers.map(({ name }) => ({ name, host: name, ports: [] }))));
  const elements = new Elements();
  const tls = requests.tls && loadTls(requests.tls, directory);
  const observer = new HttpObserver({ ready, leader, headers: headersFor(headers, {}), tls, called, hint });
  const services = target.services ?? [{ name: 'server', nodes: nodes.map((node) => node.name), tolerance: 0 }];
  const application = applicationFrom(requests, hosting, services);
  const { conventions } = application;
  const isApplication = !isStore(requests, services);
  const secrets = new Set<string>();

  async function prepare(request: PrepareRequest): Promise<PreparedTarget> {
    const prepared = await target.prepare(request);
    const naming = namingFor(request.runId);
    const templates = { read, write, cas };
    const session =
      login && new Session(login, fieldsIn('login', Object.values(placeholdersOf(requests)).flat()), secrets);
    const written = new Written();
    const options = { session, templates, headers, naming, elements, called, conventions, mismatch, tls };
    return {
      ...prepared,
      client(client) {
        const route = { ...client, servers };
        const ofItems = itemClient(application, written, sender(options, route));
        return isApplication ? ofItems : byKey(ofItems, named(httpClient(options, route), naming));
      },
      observe: async (node, endpoint, withinMs) =>
        servers.some(({ index }) => index === node.index)
          ? { node, ...(await observer.observe(endpoint, withinMs, node.name)) }
          : (prepared.observe?.(node, endpoint, withinMs) ?? { node, answered: true }),
    };
  }

  const whole: DescribedTarget = {
    reports: [],
    ...target,
    ...termsOf(requests),
    startsWithinMs: target.startsWithinMs ?? requests.startsWithin,
    name,
    version,
    // An application's rate counts its writes, and as many reads come with them.
    ratePerSecond: rate && rate * (isApplication && write !== undefined ? 2 : 1),
    workloads: isApplication ? [ITEMS] : ['register', 'set', ITEMS],
    prepare,
    preflight: async (request) =>
      (await conventions.tried(() =>
        request.workload.name === ITEMS ? firstItem(application, request) : readBack(request),
      )) ?? observer.whyNoLeader(request),
    described: () => ({ application, isApplication, secrets }),
  };
  return {
    target: whole,
    ...(program === undefined ? {} : { program }),
    operations: ['read', 'write', ...(cas === undefined ? [] : ['cas'])],
    checks: [answersUnderstood(), noMisplacedValues()],
    experiments,
    metrics,
  };
}

/** Equal nodes that keep values under the tool's keys, and make none of an application's promises. */
function isStore({ read, write, invariant, promises = {} }: Requests, services: readonly Service[]): boolean {
  return (
    write !== undefined &&
    fieldsIn('write', holesOf(read)).length === 0 &&
    services.every(({ role = 'server' }) => role === 'server') &&
    (invariant ?? promises.invariant ?? promises.becomes ?? promises.once ?? promises.without) === undefined &&
    promises.honestErrors !== true
  );
}

const byKey = (ofItems: Client, ofStore: Client): Client => ({
  apply: (operation, withinMs) => (isItemKey(operation.key) ? ofItems : ofStore).apply(operation, withinMs),
  close() {
    ofItems.close();
    ofStore.close();
  },
});
