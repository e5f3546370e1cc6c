export * from './contract.ts';
export type { FailedCall, SourceFrame } from './failed-call.ts';
export { CoverageLog } from './launch/coverage-log.ts';
export { type DatabaseSwitch, findDatabaseSwitch } from './launch/database-switch.ts';
export { readingsOfFiles, variablesInFiles } from './launch/env-files.ts';
export { defaultLoginsOf, storeVariables, variablesOfClients } from './launch/store-variables.ts';
export {
  adapterVariables,
  denyingPorts,
  hasAdapterOption,
  prepareScripts,
  serverVariables,
  stacksFileBeside,
} from './launch/variables.ts';
export * from './messages.ts';
export { type Condition, QUEUES, type Queue, type Signal } from './queues.ts';
export { type TestedLibrary, testedLibraries } from './tested.ts';
