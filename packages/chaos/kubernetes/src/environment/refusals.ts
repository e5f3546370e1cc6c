import { type Capability, type Fault, reachedBy } from '@qflow/core';
import { linkCapabilities } from '@qflow/environments/containers';
import type { Discovery } from './discover.ts';
import { titleOf, ZONE_LABEL } from './objects.ts';
import { describeMissing, type Purpose } from './rights.ts';
import { userOf } from './sidecars.ts';
import type { Workload } from './workloads.ts';

/** Each takes a process of kubectl on this machine. */
const MOST_SIDECARS = 50;

/** Why the cluster, the account or the pods rule out a fault, or null. */
export function refusalOf(discovery: Discovery, { needs, nodes }: Pick<Fault, 'needs' | 'nodes'>): string | null {
  const services = reachedBy(
    nodes,
    discovery.workloads.map(({ service }) => service),
  );
  const reached = discovery.workloads.filter(({ service }) => services.includes(service));
  for (const need of needs) {
    // Both ends of a link get a sidecar.
    for (const workload of linkCapabilities.includes(need) ? discovery.workloads : reached) {
      const refusal =
        refusalIn(discovery, workload, need) ??
        (need === 'pods.rolling-restart' ? whyMiscounted(workload, nodes) : null);
      if (refusal !== null) return refusal;
    }
  }
  return null;
}

export function refusalIn(discovery: Discovery, workload: Workload, need: Capability): string | null {
  const lacking = (purpose: Purpose): string | null => {
    const missing = discovery.missing.filter((right) => right.purpose === purpose);
    return missing.length === 0 ? null : describeMissing(missing);
  };
  switch (need) {
    case 'processes.terminate':
    case 'pods.delete':
      return lacking('delete');
    case 'pods.evict':
      return lacking('evict');
    case 'pods.rolling-restart':
      return lacking(workload.controller.kind) ?? whyNoRollout(workload);
    case 'pods.keep-down':
      return discovery.options.allow?.includes('keep-down')
        ? lacking('keep-down')
        : 'it does not expire by itself, so it needs "allow: [keep-down]" under "kubernetes"';
    case 'pods.zones':
      return whyNoZones(discovery);
    case 'processes.kill':
    case 'processes.pause':
      return lacking('sidecar') ?? whyNoSignals(discovery, workload);
    default:
      return linkCapabilities.includes(need) ? (lacking('sidecar') ?? whyNoRules(discovery, workload)) : null;
  }
}

function whyNoRollout({ controller }: Workload): string | null {
  const { paused, updateStrategy } = controller.spec;
  if (paused === true) return `${titleOf(controller)} is paused`;
  const isHeld = updateStrategy?.type === 'OnDelete' || (updateStrategy?.rollingUpdate?.partition ?? 0) > 0;
  return isHeld ? `the update strategy of ${titleOf(controller)} does not replace all pods` : null;
}

/** The gate must count as many victims as the strategy takes down. */
function whyMiscounted({ service, unavailableInRollout }: Workload, nodes: Fault['nodes']): string | null {
  const count = Math.max(1, unavailableInRollout);
  const isCounted = typeof nodes === 'object' && 'role' in nodes && Number(nodes.count) >= count;
  return isCounted
    ? null
    : `the rollout replaces ${count} at once, so it needs "nodes: { service: ${service.name}, count: ${count} }"`;
}

function whyNoZones({ zones, pods }: Discovery): string | null {
  if (zones === null) return 'the account lacks the right to list nodes, which takes a ClusterRole';
  const used = pods.length === 0 ? zones.values() : pods.flatMap(({ spec }) => zones.get(spec.nodeName ?? '') ?? []);
  return new Set(used).size > 1 ? null : `the pods do not span two zones, by the node label ${ZONE_LABEL}`;
}

function whyNoSignals({ admission }: Discovery, { controller, container }: Workload): string | null {
  const { spec } = controller.spec.template;
  if (spec.shareProcessNamespace !== true) {
    return `signals reach the pods of ${titleOf(controller)} only with "shareProcessNamespace: true"`;
  }
  if (admission.root === undefined || userOf(spec, container)) return null;
  return `${titleOf(controller)} names no runAsUser, and the cluster refuses a sidecar as root: ${admission.root}`;
}

function whyNoRules({ admission, options, workloads }: Discovery, { controller }: Workload): string | null {
  if (workloads.reduce((sum, { service }) => sum + service.nodes.length, 0) > MOST_SIDECARS) {
    return `network faults put a sidecar into every selected pod, at most ${MOST_SIDECARS}; narrow the selector`;
  }
  if (controller.spec.template.spec.hostNetwork === true) {
    return `${titleOf(controller)} has hostNetwork, so rules would hit its whole node; leave it out of the selector`;
  }
  if (admission.network !== undefined) return `the cluster refuses a sidecar with NET_ADMIN: ${admission.network}`;
  return options.sidecarImage === undefined
    ? 'network faults need an image with nft; name it with --sidecar-image'
    : null;
}
