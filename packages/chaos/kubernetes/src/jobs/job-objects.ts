import { NEVER_READY } from '../environment/objects.ts';
import type { roleOf } from '../environment/rights.ts';
import { securityContextOf } from '../environment/sidecars.ts';

export const CONFIG_DIRECTORY = '/etc/qflow-chaos';
const ACCOUNT_DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount';
const USER = 1_000;

export interface JobPlan {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly image: string;
  readonly args: readonly string[];
  /** By name. They go into a Secret, because descriptions and manifests may hold credentials. */
  readonly files: Readonly<Record<string, string>>;
  /** Absent where the run does not use the cluster's API. */
  readonly role: ReturnType<typeof roleOf> | undefined;
  readonly shards: number | undefined;
  readonly schedule?: string | undefined;
  readonly secret?: string | undefined;
}

/** Gives the pod's own cluster and account the name of the description's context. */
export const kubeconfigFor = (context: string) => ({
  apiVersion: 'v1',
  kind: 'Config',
  contexts: [{ name: context, context: { cluster: 'own', user: 'own' } }],
  clusters: [
    {
      name: 'own',
      cluster: { server: 'https://kubernetes.default.svc', 'certificate-authority': `${ACCOUNT_DIRECTORY}/ca.crt` },
    },
  ],
  users: [{ name: 'own', user: { tokenFile: `${ACCOUNT_DIRECTORY}/token` } }],
});

export function jobObjects(plan: JobPlan): readonly object[] {
  const { name, namespace, files, role, shards, schedule } = plan;
  const metadata = { name, namespace };
  // Shards that attach to one namespace take its Lease in turn.
  const parallelism = role?.kind === 'Role' ? 1 : shards;
  // A failed verdict is a result, so no pod is retried.
  const completion =
    shards === undefined
      ? { backoffLimit: 0 }
      : { completionMode: 'Indexed', completions: shards, parallelism, backoffLimitPerIndex: 0 };
  const spec = { ...completion, template: { spec: podOf(plan) } };
  return [
    ...(role === undefined
      ? []
      : [{ apiVersion: 'v1', kind: 'ServiceAccount', metadata }, role, bindingOf(role, metadata)]),
    ...(Object.keys(files).length === 0
      ? []
      : [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: `${name}-files`, namespace }, stringData: files }]),
    schedule === undefined
      ? { apiVersion: 'batch/v1', kind: 'Job', metadata, spec }
      : {
          apiVersion: 'batch/v1',
          kind: 'CronJob',
          metadata,
          spec: { schedule, concurrencyPolicy: 'Forbid', startingDeadlineSeconds: 300, jobTemplate: { spec } },
        },
  ];
}

const bindingOf = ({ apiVersion, kind, metadata }: NonNullable<JobPlan['role']>, account: object) => ({
  apiVersion,
  kind: `${kind}Binding`,
  metadata,
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind, name: metadata.name },
  subjects: [{ kind: 'ServiceAccount', ...account }],
});

function podOf({ name, image, args, files, role, secret }: JobPlan): object {
  const hasFiles = Object.keys(files).length > 0;
  const container = {
    name: 'qflow-chaos',
    image,
    command: ['qflow-chaos'],
    args,
    workingDir: '/tmp',
    env: [
      { name: 'HOME', value: '/tmp/home' },
      ...(role === undefined ? [] : [{ name: 'KUBECONFIG', value: `${CONFIG_DIRECTORY}/kubeconfig` }]),
    ],
    envFrom: secret === undefined ? undefined : [{ secretRef: { name: secret } }],
    resources: { requests: { cpu: '500m', memory: '512Mi' } },
    securityContext: securityContextOf(USER),
    volumeMounts: hasFiles ? [{ name: 'config', mountPath: CONFIG_DIRECTORY }] : undefined,
  };
  return {
    restartPolicy: 'Never',
    readinessGates: NEVER_READY,
    ...(role === undefined ? { automountServiceAccountToken: false } : { serviceAccountName: name }),
    // A Service named qflow-chaos would otherwise set variables that look like settings.
    enableServiceLinks: false,
    // The pause container then reaps the orphans of killed processes.
    shareProcessNamespace: true,
    terminationGracePeriodSeconds: 90,
    containers: [container],
    volumes: hasFiles ? [{ name: 'config', secret: { secretName: `${name}-files` } }] : undefined,
  };
}
