export { describeCalls } from './describe.ts';
export { quickCaseNames, trafficExperiment, withCallSuites } from './suites.ts';
