import { faultSchema, type PlatformPlugin } from '@qflow/core';
import type { HostingKind } from '@qflow/systems';
import * as z from 'zod';
import { doctorOfCluster } from './commands/doctor.ts';
import { haltCluster, resumeCluster } from './commands/halt.ts';
import { recoverCluster } from './commands/recover.ts';
import { kubernetesHosting } from './description/hosting.ts';
import { deletePod, evictPod, keepDown, partitionZone, rollingRestart } from './environment/faults.ts';
import { kubernetes } from './environment/kubernetes.ts';
import { reserve } from './reserve.ts';

export const kubernetesPlugin: PlatformPlugin<HostingKind> = {
  name: 'kubernetes',
  environments: { kubernetes },
  platforms: [
    {
      environment: 'kubernetes',
      hosting: kubernetesHosting,
      reserve,
      cluster: { halt: haltCluster, resume: resumeCluster, recover: recoverCluster, doctor: doctorOfCluster },
    },
  ],
  faults: {
    'delete-pod': { make: deletePod, schema: faultSchema('delete-pod', {}) },
    'evict-pod': { make: evictPod, schema: faultSchema('evict-pod', {}) },
    'keep-down': { make: keepDown, schema: faultSchema('keep-down', {}) },
    'rolling-restart': { make: rollingRestart, schema: faultSchema('rolling-restart', {}) },
    'partition-zone': {
      make: partitionZone,
      schema: faultSchema('partition-zone', { zone: z.string().min(1).optional() }),
    },
  },
};
