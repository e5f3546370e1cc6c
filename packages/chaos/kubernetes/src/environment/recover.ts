import { KEPT_DOWN, keepDownCalls } from './keep-down.ts';
import { type Kubectl, nullOn } from './kubectl.ts';
import { isRenewed, readLease, releaseLease } from './lease.ts';
import { type ApiObject, OPT_IN_LABEL, PART_LABEL, type Pod } from './objects.ts';

export interface ClusterLeftover {
  readonly what: string;
  undo(): Promise<unknown>;
}

/** The named namespace, or else all that have opted in or belong to a run. */
export async function namespacesOf(kubectl: Kubectl, areOwn = false): Promise<readonly ApiObject[]> {
  const all =
    kubectl.namespace === undefined
      ? await kubectl.list<ApiObject>('namespaces', areOwn ? `${PART_LABEL}=namespace` : `${OPT_IN_LABEL}=true`)
      : [await kubectl.in(undefined).get<ApiObject>(`namespaces/${kubectl.namespace}`)];
  return all.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

/** The leftovers of dead runs in a namespace, from the cluster's own records, or the name of the run that is alive there. */
export async function leftoversIn(
  cluster: Kubectl,
  { metadata }: ApiObject,
): Promise<readonly ClusterLeftover[] | string> {
  const { name, uid, labels } = metadata;
  const kubectl = cluster.in(name);
  const lease = await readLease(kubectl);
  const holder = lease?.spec.holderIdentity;
  if (lease !== null && holder !== undefined && (await isRenewed(kubectl, lease))) return holder;
  if (labels?.[PART_LABEL] === 'namespace' && name.startsWith('qflow-chaos-')) {
    const undo = () => cluster.in(undefined).delete(`namespaces/${name}`, { uid }).catch(nullOn('NotFound'));
    return [{ what: `namespace ${name} of a run`, undo }];
  }
  const [keptDown, relays] = await Promise.all([
    kubectl.list<Pod>('pods', KEPT_DOWN),
    kubectl.list<Pod>('pods', `${PART_LABEL}=relay`),
  ]);
  return [
    ...keptDown.map((pod) => ({
      what: `keep-down of pod ${name}/${pod.metadata.name}`,
      undo: () => kubectl.run(keepDownCalls(pod, pod.metadata.labels![KEPT_DOWN]!).undo),
    })),
    ...relays
      .filter((pod) => pod.metadata.deletionTimestamp === undefined)
      .map((pod) => ({ what: `relay pod ${name}/${pod.metadata.name}`, undo: () => deleteRelay(kubectl, pod) })),
    ...(holder ? [{ what: `Lease of run ${holder} in ${name}`, undo: () => releaseLease(kubectl, holder) }] : []),
  ];
}

/** Without the right to delete pods, Kubernetes removes the relay with the Lease that owns it. */
export const deleteRelay = (kubectl: Kubectl, { metadata: { name, uid } }: Pod) =>
  kubectl.delete(`pods/${name}`, { uid }).catch(nullOn('NotFound', 'Forbidden'));
