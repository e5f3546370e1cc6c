export { openEngine } from '@qflow/host/programs';
export { composeHosting } from './description/hosting.ts';
export { docker } from './docker/docker.ts';
export { examineDocker } from './docker/examine.ts';
export { labelled, sweep } from './docker/sweep/sweep.ts';
export { composePlugin } from './plugin.ts';
