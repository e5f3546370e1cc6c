import { resolve } from 'node:path';
import { type HostingKind, WrongSetting } from '@qflow/systems';
import { discover, type KubernetesOptions } from '../environment/discover.ts';
import { restartMetrics } from '../environment/metrics.ts';
import { Site } from '../environment/site.ts';
import { podExperiments } from './experiments.ts';
import { type Description, descriptionSchema } from './schema.ts';

/** Scheduling, image pulls and the period of a readiness probe all come on top of a program's own start. */
const STARTS_WITHIN_MS = 90_000;

export function optionsOf(
  description: Pick<Description, 'kubernetes' | 'entry' | 'tolerates' | 'byzantine' | 'tls'>,
  base: string,
  image: string | undefined,
): KubernetesOptions {
  const { kubernetes, entry, tolerates, tls } = description;
  if (description.byzantine && tolerates === undefined) {
    throw new WrongSetting(
      ['byzantine'],
      'needs "tolerates" beside it, since the default for pods is meant for crashes',
    );
  }
  const [service = '', port = ''] = entry.split(':');
  return {
    ...kubernetes,
    manifests: kubernetes.manifests && resolve(base, kubernetes.manifests),
    sidecarImage: image ?? kubernetes.sidecarImage,
    scheme: tls === undefined ? 'http' : 'https',
    entry: { service, port },
    tolerates,
  };
}

export const kubernetesHosting = (sidecarImage?: string): HostingKind<Description> => ({
  key: 'kubernetes',
  schema: descriptionSchema,

  async host(description, base) {
    const site = new Site(await discover(optionsOf(description, base, sidecarImage)));
    const { route, controller } = site.discovery.workloads[0]!;
    return {
      target: { ...site.target, startsWithinMs: description.startsWithin ?? STARTS_WITHIN_MS },
      directory: base,
      // A kept connection would stay with one pod, and could meet its close at a shutdown, which no server can prevent.
      headers: {
        host: `${route!.service}:${route!.port}`,
        ...(controller.kind === 'Deployment' ? { connection: 'close' } : {}),
      },
      experiments: podExperiments(site.discovery, description.promises),
      stopScenario: 'rolling-restart',
      metrics: restartMetrics,
      called: () =>
        site.replicas
          .filter(({ workload }) => workload.service.role === 'server')
          .map(({ node: { name }, pod }) => {
            const short = `${pod?.metadata.name}.${pod?.spec.subdomain}`;
            const long = ['', '.svc', '.svc.cluster.local'].map((end) => `${short}.${pod?.metadata.namespace}${end}`);
            return { name, signs: [pod?.metadata.name ?? name, pod?.status.podIP ?? name, short, ...long] };
          }),
    };
  },
});
