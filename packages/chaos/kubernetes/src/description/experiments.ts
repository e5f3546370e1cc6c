import { at, type Experiment, type Fault, partition } from '@qflow/core';
import { appExperiment, without } from '@qflow/systems';
import type { Discovery } from '../environment/discover.ts';
import { deletePod, evictPod, partitionZone, rollingRestart } from '../environment/faults.ts';
import type { Workload } from '../environment/workloads.ts';
import { noDroppedRequests } from './no-dropped-requests.ts';
import type { Description } from './schema.ts';

const LASTS_MS = 500;
const CUT_MS = 5_000;
/** The end of a single pod may fall between two requests. */
const PODS_ENDED = 3;

const rounds = (length: number, fault: Fault) =>
  Array.from({ length }, (_, round) => at(round * 3 * LASTS_MS, fault, { lastsMs: LASTS_MS }));

/** The experiments that Kubernetes adds to the suite `app`. */
export const podExperiments = (
  { workloads }: Pick<Discovery, 'workloads'>,
  promises?: Description['promises'],
): readonly Experiment[] => [
  ...workloads.flatMap((workload) => ofWorkload(workload, promises?.without?.[workload.service.name])),
  appExperiment({
    name: 'app/zone-partition',
    question: 'Does the application keep its promises when one zone is cut off from the others?',
    timeline: [at(0, partitionZone({ nodes: { role: 'any', count: 1 } }), { lastsMs: CUT_MS })],
  }),
];

function ofWorkload(
  { controller, service, unavailableInRollout }: Workload,
  optional: Parameters<typeof without>[1] | undefined,
): readonly Experiment[] {
  const { name, nodes, role } = service;
  const any = (count: number) => ({ nodes: { role: 'any', service: name, count } as const });
  const scenario = (id: string, when: string, timeline: Experiment['timeline'], checks: Experiment['checks']) =>
    appExperiment({
      name: `app/${name}-${id}`,
      question: `Does the application keep its promises when ${when}?`,
      timeline,
      checks,
    });
  // The pods of a Deployment stand in for each other. Those of a StatefulSet may need an election first.
  const seamless = (hasStandIn: boolean) => (controller.kind === 'Deployment' && hasStandIn ? noDroppedRequests() : []);
  const hasPeers = nodes.length > 1;
  const rollout = rounds(Math.ceil(PODS_ENDED / nodes.length), rollingRestart(any(Math.max(1, unavailableInRollout))));
  const cut = [at(0, partition({ nodes: { names: nodes }, shape: 'aside' }), { lastsMs: CUT_MS })];
  return [
    scenario(
      'rolling-restart',
      `${name} goes through a rolling restart`,
      rollout,
      seamless(unavailableInRollout < nodes.length && (hasPeers || role === 'server')),
    ),
    scenario('deleted', `a pod of ${name} is deleted`, rounds(PODS_ENDED, deletePod(any(1))), seamless(hasPeers)),
    scenario('evicted', `a pod of ${name} is evicted`, rounds(PODS_ENDED, evictPod(any(1))), seamless(hasPeers)),
    ...(role === 'dependency'
      ? [
          scenario(
            'partitioned',
            `${name} is cut off from the other services`,
            cut,
            optional ? [without(name, optional)] : [],
          ),
        ]
      : []),
  ];
}
