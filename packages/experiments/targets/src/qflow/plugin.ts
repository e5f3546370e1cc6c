import type { Plugin } from '@qflow/chaos-core';
import { qflowParts } from '@qflow/plugin';
import { qflow } from './qflow.ts';

export const qflowPlugin: Plugin = { ...qflowParts, targets: { qflow } };
