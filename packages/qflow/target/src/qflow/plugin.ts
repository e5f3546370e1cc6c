import type { Plugin } from '@qflow/core';
import { qflowParts } from '@qflow/plugin';
import { qflow } from './qflow.ts';

export const qflowPlugin: Plugin = { ...qflowParts, targets: { qflow } };
