export { caught, eachCaught } from './caught.ts';
export { runOn, type Until } from './check.ts';
export { type ClockSubject, clockChecks, clockCompliance } from './clock.ts';
export { type CryptoSubject, cryptoChecks, cryptoCompliance } from './crypto.ts';
export { type FolderSubject, folderChecks, folderCompliance } from './folder.ts';
export { type LogSubject, logChecks, logCompliance } from './log.ts';
export { type NetworkSubject, networkChecks, networkCompliance } from './network.ts';
export {
  type RandomSubject,
  randomChecks,
  randomCompliance,
  type SeededRandomSubject,
  seededRandomChecks,
  seededRandomCompliance,
} from './random.ts';
export { sandboxChecks, sandboxCompliance } from './sandbox.ts';
export { type StepRunnerSubject, stepRunnerChecks, stepRunnerCompliance } from './step-runner.ts';
