import { documentsIn, groupOf, type Kubectl } from './kubectl.ts';
import { LEASE_NAME } from './lease.ts';
import type { ApiObject } from './objects.ts';

export type Purpose = 'run' | 'logs' | 'delete' | 'evict' | 'Deployment' | 'StatefulSet' | 'sidecar' | 'keep-down';

export interface Right {
  readonly purpose: Purpose;
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly name?: string | undefined;
}

const rights = (purpose: Purpose, resource: string, verbs: readonly string[], name?: string): readonly Right[] =>
  verbs.map((verb) => ({ purpose, verb, group: groupOf(resource), resource, name }));

/** @param namespace absent where the run creates its own */
export const rightsIn = (namespace: string | undefined): readonly Right[] => [
  ...rights('run', 'namespaces', namespace === undefined ? ['create', 'delete', 'list'] : ['get'], namespace),
  ...['deployments', 'statefulsets', 'services', 'poddisruptionbudgets'].flatMap((one) => rights('run', one, ['list'])),
  ...rights('run', 'pods', ['get', 'list', 'watch', 'create']),
  ...rights('run', 'pods/exec', ['create']),
  ...rights('run', 'leases', ['create']),
  ...rights('run', 'leases', ['get', 'list', 'watch', 'patch', 'delete'], LEASE_NAME),
  ...rights('logs', 'pods/log', ['get']),
  ...rights('delete', 'pods', ['delete']),
  ...rights('evict', 'pods/eviction', ['create']),
  ...rights('Deployment', 'deployments', ['get', 'patch']),
  ...rights('StatefulSet', 'statefulsets', ['get', 'patch']),
  ...rights('sidecar', 'pods/ephemeralcontainers', ['update']),
  ...rights('keep-down', 'pods', ['patch']),
];

/** The right to create an object of a manifest. The name of its resource follows the API's convention for plurals. */
export function rightToCreate({ apiVersion = '', kind = '' }: ApiObject): Right {
  const stem = kind
    .toLowerCase()
    .replace(/(?<![aeo])y$/, 'ie')
    .replace(/ss$/, 'sse');
  const group = apiVersion.includes('/') ? apiVersion.split('/')[0]! : '';
  return { purpose: 'run', verb: 'create', group, resource: stem.endsWith('s') ? stem : `${stem}s` };
}

/** Asks the API server about each right, which also works with the authorizers of cloud providers. */
export async function missingRights(kubectl: Kubectl, wanted: readonly Right[]): Promise<readonly Right[]> {
  const items = wanted.map(({ verb, group, name, resource: path }) => {
    const [resource, subresource] = path.split('/');
    const resourceAttributes = { namespace: kubectl.namespace, verb, group, resource, subresource, name };
    return { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: { resourceAttributes } };
  });
  const list = { apiVersion: 'v1', kind: 'List', items };
  const output = await kubectl.run(['create', '--validate=false', '--output=json', '-f', '-'], list);
  const reviews = documentsIn<{ status: { allowed: boolean } }>(output);
  return wanted.filter((_, index) => reviews[index]?.status.allowed !== true);
}

export const describeMissing = (missing: readonly Right[]): string =>
  `the account lacks the right to ${missing.map(({ verb, resource }) => `${verb} ${resource}`).join(', ')} ` +
  '("qflow-chaos doctor --config FILE" prints the Role)';

/** A Role with exactly these rights, or a ClusterRole where the run creates its namespace. */
export function roleOf(granted: readonly Right[], name: string, namespace: string | undefined) {
  const rules = new Map<string, { verbs: string[]; [field: string]: string[] }>();
  for (const { verb, group, resource, name: only } of granted) {
    const key = `${group} ${resource} ${only}`;
    const verbs = [...new Set([...(rules.get(key)?.verbs ?? []), verb])];
    rules.set(key, { apiGroups: [group], resources: [resource], ...(only ? { resourceNames: [only] } : {}), verbs });
  }
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: namespace === undefined ? 'ClusterRole' : 'Role',
    metadata: { name, namespace },
    rules: [...rules.values()],
  };
}
