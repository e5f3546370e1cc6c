export * from './contract.ts';
export type { FailedCall, SourceFrame } from './failed-call.ts';
export { adapterVariables, serverVariables, stacksFileBeside } from './launch/variables.ts';
