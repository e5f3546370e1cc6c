export { brokenQflow } from './broken-node/target.ts';
export * from './fake-cluster/index.ts';
export { type At, end, faultEvent, historyAt, invoke, phase, said } from './histories/events.ts';
