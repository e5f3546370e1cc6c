export { type Changes, changesSince } from './changes/changes.ts';
export { describeCalls } from './describe.ts';
export type { Selection } from './plan/selection.ts';
export { quickCaseNames, trafficExperiment, withCallSuites } from './suites.ts';
