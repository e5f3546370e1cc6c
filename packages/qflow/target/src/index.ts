export { harmedNode } from './qflow/harmed-node/harmed-node.ts';
export type { QflowOptions } from './qflow/options.ts';
export { qflow } from './qflow/qflow.ts';
