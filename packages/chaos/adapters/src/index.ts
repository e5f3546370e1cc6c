export * from './contract.ts';
export { adapterVariables } from './launch/variables.ts';
