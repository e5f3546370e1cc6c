export { damageTo } from './capabilities/blocks-damaged.ts';
export { type Lies, type LiesTold, liesSchema, lying } from './capabilities/lying.ts';
export { seatsReplaced } from './capabilities/seats-replaced.ts';
export type { StrangersOrders } from './capabilities/strangers-knocking.ts';
export { type StrangersAnswered, strangersKnocking } from './capabilities/strangers-knocking.ts';
export { DISK_FULL, FORGED } from './checks/codes.ts';
export * from './checks/index.ts';
export type {
  BlockDisks,
  RunawayFlow,
  Runaways,
  RunawaysSeen,
  SeatControl,
  StepControl,
  WitnessControl,
} from './controls/controls.ts';
export { qflowControl } from './controls/controls.ts';
export { qflowExtension } from './extension.ts';
export { busySteps } from './faults/busy-steps.ts';
export { damageBlocks } from './faults/damage-blocks.ts';
export { falseResults } from './faults/false-results.ts';
export { type FloodOptions, flood } from './faults/flood.ts';
export { type LieOptions, lie } from './faults/lie.ts';
export { type MessageFaultOptions, messageFault } from './faults/message-fault.ts';
export { misguide } from './faults/misguide.ts';
export { oldHistory } from './faults/old-history.ts';
export { replace } from './faults/replace.ts';
export { type RunawayStepsOptions, runawaySteps } from './faults/runaway-steps.ts';
export { strangers } from './faults/strangers.ts';
export { markCatalogue, marksOf } from './marks/catalogue.ts';
export { qflowParts, qflowRegistry } from './parts.ts';
export {
  configured,
  draw,
  faultCatalogue,
  faultFrom,
  Search,
} from './with-core.ts';
export { type BlocksOptions, blocks } from './workloads/blocks.ts';
export { type BroadcastOptions, broadcast } from './workloads/broadcast.ts';
export type { ContractTest } from './workloads/contracts/contract.ts';
export { type DocumentsOptions, documents } from './workloads/documents.ts';
export { everything, type Subject, subjectOf } from './workloads/everything.ts';
export { executionControls, type FlowsOptions, flows } from './workloads/flows.ts';
export { locks } from './workloads/locks.ts';
export { flowSteps } from './workloads/marking-flow.ts';
export { mixed } from './workloads/mixed.ts';
export type { Program } from './workloads/programs/draw-program.ts';
