export type { Lies, LiesTold } from './capabilities/lying.ts';
export type { StrangersAnswered, StrangersOrders } from './capabilities/strangers-knocking.ts';
export { DISK_FULL, FORGED } from './checks/codes.ts';
export * from './checks/index.ts';
export type { BlockDisks } from './controls/controls.ts';
export { qflowControl } from './controls/controls.ts';
export {
  experimentCatalogue,
  protocolExperiments,
  quickSet,
  withoutAdditions,
  withQflowsAdditions,
} from './experiments/catalogue.ts';
export { anythingAtOnce } from './experiments/everything.ts';
export { qflowExtension } from './extension.ts';
export { busySteps } from './faults/busy-steps.ts';
export { damageBlocks } from './faults/damage-blocks.ts';
export { falseResults } from './faults/false-results.ts';
export { flood } from './faults/flood.ts';
export { lie } from './faults/lie.ts';
export { type MessageFaultOptions, messageFault } from './faults/message-fault.ts';
export { misguide } from './faults/misguide.ts';
export { oldHistory } from './faults/old-history.ts';
export { replace } from './faults/replace.ts';
export { runawaySteps } from './faults/runaway-steps.ts';
export { strangers } from './faults/strangers.ts';
export { markCatalogue } from './marks/catalogue.ts';
export { faultCatalogue, faultFrom, qflowParts, qflowRegistry } from './parts.ts';
export type { ContractTest } from './workloads/contracts/contract.ts';
export { everything, type Subject } from './workloads/everything.ts';
export { executionControls, flows } from './workloads/flows.ts';
export { locks } from './workloads/locks.ts';
export { mixed } from './workloads/mixed.ts';
export type { Program } from './workloads/programs/draw-program.ts';
