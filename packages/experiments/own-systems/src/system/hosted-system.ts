import type { Checker } from '@qflow/checkers';
import { clusterNodesOf, type PreparedTarget, type PrepareRequest, serversOf } from '@qflow/core';
import { httpClient } from '../http/client.ts';
import { Elements } from '../http/elements.ts';
import { calledAt } from '../http/leader.ts';
import { HttpObserver } from '../http/observe.ts';
import type { Requests } from '../http/requests.ts';
import { loadTls } from '../http/tls.ts';
import { noMisplacedValues } from '../misplaced.ts';
import { named, namingFor } from '../naming.ts';
import { readBack } from '../read-back.ts';
import { termsOf } from '../terms.ts';
import { answersUnderstood } from '../understood.ts';
import type { Hosting } from './hosting.ts';
import type { OwnSystem } from './own-system.ts';

/** Adds the clients and checks of a description to its hosting. */
export function hostedSystem(
  requests: Requests,
  hosting: Hosting,
): OwnSystem & { readonly checks: readonly Checker[] } {
  const { name, version, headers, read, write, cas, nothing, mismatch, ready, leader } = requests;
  const { target, directory, hint, program, experiments = [] } = hosting;
  const nodes = clusterNodesOf(target, target.attached?.nodes ?? target.size ?? 1);
  const servers = serversOf({ nodes, services: target.services });
  const called = hosting.called ?? (() => calledAt(servers.map(({ name }) => ({ name, host: name, ports: [] }))));
  const elements = new Elements();
  const tls = requests.tls && loadTls(requests.tls, directory);
  const observer = new HttpObserver({ ready, leader, headers, tls, called, hint });

  async function prepare(request: PrepareRequest): Promise<PreparedTarget> {
    const prepared = await target.prepare(request);
    const naming = namingFor(request.runId);
    const templates = { read, write, cas };
    const options = { templates, headers, naming, elements, called, nothing, mismatch, tls };
    return {
      ...prepared,
      client: (client) => named(httpClient(options, { ...client, servers }), naming),
      observe: async (node, endpoint, withinMs) =>
        servers.some(({ index }) => index === node.index)
          ? { node, ...(await observer.observe(endpoint, withinMs, node.name)) }
          : (prepared.observe?.(node, endpoint, withinMs) ?? { node, answered: true }),
    };
  }

  return {
    target: {
      reports: [],
      ...target,
      ...termsOf(requests),
      startsWithinMs: target.startsWithinMs ?? requests.startsWithin,
      name,
      version,
      workloads: ['register', 'set'],
      prepare,
      preflight: async (request) => (await readBack(request)) ?? observer.whyNoLeader(request),
    },
    ...(program === undefined ? {} : { program }),
    operations: ['read', 'write', ...(cas === undefined ? [] : ['cas'])],
    checks: [answersUnderstood(), noMisplacedValues()],
    experiments,
  };
}
