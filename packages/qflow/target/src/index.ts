export { type AttachOptions, type CommandOptions, command, type DeployOptions } from '@qflow/systems';
export { CommandRefused } from './qflow/command-refused.ts';
export { harmedNode, harmedNode as lyingNode } from './qflow/harmed-node/harmed-node.ts';
export type { QflowOptions } from './qflow/options.ts';
export { qflow } from './qflow/qflow.ts';
