export { describeCalls } from './describe.ts';
export { type Changes, changesSince } from './instruments/changes/changes.ts';
export type { Selection } from './plan/selection.ts';
export { quickCaseNames, trafficExperiment, withCallSuites } from './suites.ts';
