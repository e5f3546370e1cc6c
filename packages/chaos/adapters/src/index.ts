export * from './contract.ts';
export type { FailedCall, SourceFrame } from './failed-call.ts';
export { CoverageLog } from './launch/coverage-log.ts';
export { storeVariables, variablesInFiles, variablesOfClients } from './launch/store-variables.ts';
export { adapterVariables, serverVariables, stacksFileBeside } from './launch/variables.ts';
