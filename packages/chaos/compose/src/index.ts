export { composeHosting } from './description/hosting.ts';
export { docker } from './docker/docker.ts';
export { composePlugin } from './plugin.ts';
