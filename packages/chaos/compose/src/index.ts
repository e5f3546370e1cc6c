export { composeHosting } from './description/hosting.ts';
export { docker } from './docker/docker.ts';
export { openEngine } from './docker/engine.ts';
export { examineDocker } from './docker/examine.ts';
export { labelled, sweep } from './docker/sweep/sweep.ts';
export { composePlugin } from './plugin.ts';
