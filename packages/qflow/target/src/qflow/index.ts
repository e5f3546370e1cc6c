export { qflowPlugin } from './plugin.ts';
export { qflow } from './qflow.ts';
