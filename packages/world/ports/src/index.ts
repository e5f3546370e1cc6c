import './platform.ts';

export type { Clock, Timer } from './clock.ts';
export type { ClientSigner, Combined, Crypto, Digest, GroupKey, Share, Verifier, VoterKeys } from './crypto.ts';
export {
  greatestBulkInFlight,
  greatestWaiting,
  type Network,
  type NetworkListener,
  type NodeIndex,
  nothingWaits,
  type TrafficClass,
  trafficClasses,
  type Waiting,
} from './network.ts';
export type { Ports } from './ports.ts';
export type { Random } from './random.ts';
export type {
  AttestableOutcome,
  Sandbox,
  StepLimit,
  StepLimits,
  StepOrder,
  StepOutcome,
  StepRun,
  StepRunner,
  StepUsage,
  Unfinished,
} from './sandbox.ts';
export type { Sharing } from './sharing.ts';
export type { Folder, Log, Storage } from './storage.ts';
export { StorageCorrupt, StorageFailed } from './storage.ts';
export type { Json, Trace } from './trace.ts';
