import { createHash } from 'node:crypto';
import type { Service } from '@qflow/core';
import { WrongSetting } from '@qflow/systems';
import { type Amount, type Budget, type Container, type Controller, type ServiceObject, titleOf } from './objects.ts';
import { matches, parseSelector } from './selector.ts';

/** The objects of a namespace, or of manifests. */
export interface Inventory {
  readonly controllers: readonly Controller[];
  readonly services: readonly ServiceObject[];
  readonly budgets: readonly Budget[];
}

export interface Selection {
  /** Absent: all workloads. */
  readonly selector?: string | undefined;
  readonly entry: { readonly service: string; readonly port: string };
  /** The tolerance of the workloads behind the entry. */
  readonly tolerates?: number | undefined;
}

/** A port of a Service, and the port of the pods to which it leads. */
export interface Route {
  readonly service: string;
  readonly port: number;
  readonly podPort: number;
}

/** A selected Deployment or StatefulSet. */
export interface Workload {
  readonly controller: Controller;
  readonly service: Service;
  /** The container that signals go to. */
  readonly container: Container;
  readonly route: Route | undefined;
  /** How many of its pods a rollout takes out of service at once. */
  readonly unavailableInRollout: number;
  readonly hasClaims: boolean;
}

const replicasOf = ({ spec }: Controller): number => spec.replicas ?? 1;
const labelsOf = ({ spec }: Controller) => spec.template.metadata?.labels;
const podsIn = (amount: Amount, all: number, round: (share: number) => number): number =>
  typeof amount === 'number' ? amount : round((Number.parseFloat(amount) * all) / 100);

export const leadsTo = ({ spec: { selector = {} } }: ServiceObject, controller: Controller): boolean =>
  Object.keys(selector).length > 0 && matches({ matchLabels: selector }, labelsOf(controller));

export const covers = ({ spec: { selector } }: Budget, controller: Controller): boolean =>
  selector !== undefined && matches(selector, labelsOf(controller));

/** The selected workloads, those behind the entry first. @throws RangeError that begins with the key at fault */
export function workloadsOf(inventory: Inventory, selection: Selection): readonly Workload[] {
  const selected = selectedIn(inventory, selection.selector);
  const entry = entryIn(inventory, selection.entry);
  const servers = selected.filter((controller) => leadsTo(entry, controller));
  if (servers.length === 0) {
    throw new WrongSetting(
      ['entry'],
      `Service ${entry.metadata.name} leads to none of ${selected.map(titleOf).join(', ')}`,
    );
  }
  const frontsOf = (controller: Controller) => inventory.services.filter((service) => leadsTo(service, controller));
  const others = selected.filter((controller) => !servers.includes(controller));
  const dependencies = others.filter((controller) => frontsOf(controller).length > 0);

  return [...servers, ...others].map((controller) => {
    const { kind, spec } = controller;
    const role = servers.includes(controller) ? 'server' : dependencies.includes(controller) ? 'dependency' : 'worker';
    const replicas = replicasOf(controller);
    const usualTolerance = kind === 'Deployment' ? replicas - 1 : Math.floor((replicas - 1) / 2);
    // Addresses may stand in Secrets or in the code, so servers and workers count as callers of every dependency.
    const called = dependencies.filter(
      (other) => other !== controller && (role !== 'dependency' || mentions(controller, frontsOf(other))),
    );
    const budget = budgetOf(controller, inventory);
    const { containers, volumes = [] } = spec.template.spec;
    const hasClaims = Boolean(spec.volumeClaimTemplates?.length) || volumes.some((one) => one.persistentVolumeClaim);
    const mayStore = kind === 'StatefulSet' || role === 'dependency' || volumes.some(({ emptyDir }) => emptyDir);
    const main = spec.template.metadata?.annotations?.['kubectl.kubernetes.io/default-container'];
    return {
      controller,
      container: containers.find(({ name }) => name === main) ?? containers[0]!,
      route: routeTo(controller, role === 'server' ? entry : frontsOf(controller)[0]),
      unavailableInRollout: unavailableInRollout(controller),
      hasClaims,
      service: {
        name: nameOf(controller),
        nodes: nodesOf(controller),
        tolerance: Math.min(replicas, (role === 'server' ? selection.tolerates : undefined) ?? usualTolerance),
        role,
        calls: called.map(nameOf),
        ...(budget === undefined ? {} : { budget }),
        ...(mayStore && !hasClaims ? { volatile: true } : {}),
      },
    };
  });
}

/** The template decides, because a rollout replaces every pod of a workload. */
function selectedIn({ controllers }: Inventory, selector: string | undefined): readonly Controller[] {
  const wanted = selector === undefined ? {} : parseSelector(selector);
  const selected = controllers.filter((one) => replicasOf(one) > 0 && matches(wanted, labelsOf(one)));
  if (selected.length > 0) return selected;
  if (selector === undefined) throw new RangeError('there is no Deployment or StatefulSet with a replica');
  throw new WrongSetting(
    ['kubernetes', 'selector'],
    `${selector} matches the pod template of no Deployment or StatefulSet with a replica; compare "kubectl get pods --show-labels"`,
  );
}

/** The entry's Service, with the entry's port alone. */
function entryIn({ services }: Inventory, entry: Selection['entry']): ServiceObject {
  const service = services.find(({ metadata }) => metadata.name === entry.service);
  if (service === undefined) {
    const known = services.slice(0, 10).map(({ metadata }) => metadata.name);
    throw new WrongSetting(['entry'], `there is no Service ${entry.service}; found: ${known.join(', ') || 'none'}`);
  }
  const { ports = [] } = service.spec;
  const port = ports.find((one) => `${one.port}` === entry.port || one.name === entry.port);
  if (port !== undefined) return { ...service, spec: { ...service.spec, ports: [port] } };
  const known = ports.map((one) => one.port).join(', ') || 'none';
  throw new WrongSetting(['entry'], `Service ${entry.service} has no port ${entry.port}; it has ${known}`);
}

function routeTo({ spec }: Controller, service: ServiceObject | undefined): Route | undefined {
  const [first] = service?.spec.ports ?? [];
  if (service === undefined || first === undefined) return undefined;
  const { port, targetPort = port } = first;
  const named = spec.template.spec.containers
    .flatMap(({ ports = [] }) => ports)
    .find(({ name }) => name === targetPort);
  const podPort = typeof targetPort === 'number' ? targetPort : (named?.containerPort ?? port);
  return { service: service.metadata.name, port, podPort };
}

function mentions({ spec }: Controller, services: readonly ServiceObject[]): boolean {
  const words = spec.template.spec.containers
    .flatMap(({ command = [], args = [], env = [] }) => [...command, ...args, ...env.map(({ value = '' }) => value)])
    .flatMap((text) => text.split(/[^\w-]+/));
  return services.some(({ metadata }) => words.includes(metadata.name));
}

/** Kubernetes allows longer names than nodes may have, and dots. */
function nameOf({ metadata: { name } }: Controller): string {
  if (/^[a-z][a-z0-9-]{0,26}$/.test(name) && name !== 'clients') return name;
  const end = name
    .replaceAll('.', '-')
    .slice(-22)
    .replace(/^[^a-z]+/, '');
  return `${end || 'pod'}-${createHash('sha256').update(name).digest('hex').slice(0, 4)}`;
}

function nodesOf(controller: Controller): readonly string[] {
  const [name, length] = [nameOf(controller), replicasOf(controller)];
  const first = controller.spec.ordinals?.start ?? 0;
  return length === 1 ? [name] : Array.from({ length }, (_, index) => `${name}-${first + index}`);
}

/** The strictest budget while all pods are healthy. Kubernetes rounds both kinds of share up. */
function budgetOf(controller: Controller, { budgets, controllers }: Inventory): Service['budget'] {
  const limits = budgets
    .filter((budget) => covers(budget, controller))
    .map((budget) => {
      const all = controllers.reduce((sum, one) => sum + (covers(budget, one) ? replicasOf(one) : 0), 0);
      const { minAvailable = 0, maxUnavailable } = budget.spec;
      const nodes =
        maxUnavailable === undefined
          ? all - podsIn(minAvailable, all, Math.ceil)
          : podsIn(maxUnavailable, all, Math.ceil);
      return { name: `PodDisruptionBudget ${budget.metadata.name}`, nodes: Math.max(0, nodes) };
    });
  return limits.toSorted((one, other) => one.nodes - other.nodes)[0];
}

function unavailableInRollout(controller: Controller): number {
  const { strategy, updateStrategy } = controller.spec;
  const all = replicasOf(controller);
  if (controller.kind === 'StatefulSet') {
    return Math.min(all, podsIn(updateStrategy?.rollingUpdate?.maxUnavailable ?? 1, all, Math.ceil));
  }
  if (strategy?.type === 'Recreate') return all;
  const { maxUnavailable = '25%', maxSurge = '25%' } = strategy?.rollingUpdate ?? {};
  const least = podsIn(maxSurge, all, Math.ceil) === 0 ? 1 : 0;
  return Math.min(all, Math.max(least, podsIn(maxUnavailable, all, Math.floor)));
}
