export { docker } from './docker.ts';
export { openEngine } from './engine.ts';
export { examineDocker } from './examine.ts';
export { labelled, sweep } from './sweep/sweep.ts';
