export {
  ClusterNotReady,
  type CommandAlertOptions,
  commandAlert,
  commandProbe,
  compileSparingly,
  coverageOptions,
  DiskUntouched,
  type Found,
  fileLever,
  findLeftovers,
  hostClock,
  hostCommands,
  isNothing,
  isProcessUndo,
  type Leftover,
  NodeDidNotStart,
  NodeIsDown,
  NodeIsUp,
  openUndoJournal,
  ProcessStuck,
  type ProcessUndo,
  programOf,
  type ReadUndoJournal,
  type Recovered,
  type Registered,
  readUndoJournal,
  recover,
  SpawnFailed,
  stateDirectory,
  stateOf,
  type UndoJournal,
  undoProcess,
  unfinished,
  type WebhookOptions,
  webhook,
  webProbe,
} from '@qflow/host';
export { createRandom, firstDifference } from '@qflow/simulation';
export type { DeploymentOptions } from './deployment/safety-net.ts';
export { startMount, whyNoFuse } from './disks/mount.ts';
export { tryFuse } from './disks/try-fuse.ts';
export { namespaces } from './namespaces/namespaces.ts';
export { openWire, type Wire, WireNotLaid } from './namespaces/packet-switch/open-wire.ts';
export type { PacketRule } from './namespaces/packet-switch/packet-rule.ts';
export { type PacketSwitch, PacketSwitchFailed, startPacketSwitch } from './namespaces/packet-switch/packet-switch.ts';
export { usualWire, wireNodes } from './namespaces/packet-switch/wire.ts';
export { type Finding, lackOf, reasonOf } from './namespaces/preflight/finding.ts';
export { examineHost } from './namespaces/preflight/preflight.ts';
export { processes } from './processes/processes.ts';
export { openProxyServer, type ProxyServer, type ProxyServerOptions } from './processes/toxiproxy/index.ts';
export { type SimulationOptions, simulation } from './simulation/simulation.ts';
