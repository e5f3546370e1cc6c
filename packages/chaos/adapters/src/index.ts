export * from './contract.ts';
export type { FailedCall, SourceFrame } from './failed-call.ts';
export { CoverageLog } from './launch/coverage-log.ts';
export { type DatabaseSwitch, findDatabaseSwitch } from './launch/database-switch.ts';
export { readingsOfFiles, variablesInFiles } from './launch/env-files.ts';
export { defaultRoleOf, storeVariables, variablesOfClients } from './launch/store-variables.ts';
export {
  adapterVariables,
  hasAdapterOption,
  prepareScripts,
  serverVariables,
  stacksFileBeside,
} from './launch/variables.ts';
export { type TestedLibrary, testedLibraries } from './tested.ts';
