import { Misuse, type PlatformFlags, type PlatformIo } from '@qflow/core';
import { stringify } from 'yaml';
import { optionsOf } from '../description/hosting.ts';
import { type Discovery, discover } from '../environment/discover.ts';
import { refusalIn } from '../environment/refusals.ts';
import { requiredPlaceIn, roleFor } from './place.ts';

const faults = {
  deletion: 'pods.delete',
  eviction: 'pods.evict',
  'rolling restart': 'pods.rolling-restart',
  'crash and pause': 'processes.kill',
  'partition, loss and latency': 'links.cut',
  zones: 'pods.zones',
  'keep-down': 'pods.keep-down',
};

const faultsOf = (discovery: Discovery) =>
  Object.entries(faults).map(([what, need]) => {
    const reasons = new Set(discovery.workloads.flatMap((workload) => refusalIn(discovery, workload, need) ?? []));
    return { what, why: [...reasons].slice(0, 3).join('; ') || null };
  });

/** Prints the findings as comments above the Role, so that `kubectl apply` takes the output. Resolves with 0, or 3 if no run can start. */
export async function doctorOfCluster({ config, sidecarImage, json }: PlatformFlags, io: PlatformIo): Promise<number> {
  if (config === undefined)
    throw new Misuse('--config', '--env kubernetes needs --config FILE, which names the context');
  const place = requiredPlaceIn(config, io);
  const found = await discover(optionsOf(place, place.base, sidecarImage)).catch(({ message }: Error) => message);
  const isFit = typeof found !== 'string';
  const findings = [
    { what: `a run in context ${place.kubernetes.context}`, why: isFit ? null : found },
    ...(isFit ? faultsOf(found) : []),
  ];
  const unused = ['Deployment', 'StatefulSet'].filter(
    (kind) => isFit && !found.workloads.some(({ controller }) => controller.kind === kind),
  );
  const role = await roleFor(place, 'qflow-chaos', unused);
  const lines = findings.map(({ what, why }) => (why === null ? `# yes  ${what}\n` : `# no   ${what}: ${why}\n`));
  io.out(
    json === true
      ? `${JSON.stringify({ findings, role }, null, 2)}\n`
      : lines.join('') + stringify(role, { version: '1.1' }),
  );
  return isFit ? 0 : 3;
}
