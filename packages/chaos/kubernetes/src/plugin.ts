import { faultSchema, type Plugin } from '@qflow/core';
import * as z from 'zod';
import { deletePod, evictPod, keepDown, partitionZone, rollingRestart } from './environment/faults.ts';
import { kubernetes } from './environment/kubernetes.ts';

export const kubernetesPlugin: Plugin = {
  name: 'kubernetes',
  environments: { kubernetes },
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
