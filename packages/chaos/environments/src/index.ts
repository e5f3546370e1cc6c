export { createRandom, firstDifference } from '@qflow/simulation';
export type { DeploymentOptions } from './deployment/safety-net.ts';
export { startMount, whyNoFuse } from './disks/mount.ts';
export { tryFuse } from './disks/try-fuse.ts';
export { type CommandAlertOptions, commandAlert } from './host/alerts/command.ts';
export { type WebhookOptions, webhook } from './host/alerts/webhook.ts';
export { hostClock } from './host/clock.ts';
export { hostCommands } from './host/commands/host-commands.ts';
export { compileSparingly } from './host/compile-sparingly.ts';
export { programOf, stateOf } from './host/identity.ts';
export { commandProbe, webProbe } from './host/probes.ts';
export { ClusterNotReady } from './host/ready.ts';
export { type Found, findLeftovers, isNothing, type Leftover, type Recovered, recover } from './host/recovery.ts';
export { DiskUntouched, NodeDidNotStart, NodeIsDown, NodeIsUp } from './host/refusals.ts';
export { fileLever } from './host/safety-lever.ts';
export { ProcessStuck } from './host/signals.ts';
export { coverageOptions, SpawnFailed } from './host/spawned-process.ts';
export { stateDirectory } from './host/state-directory.ts';
export { isProcessUndo, type ProcessUndo, undoProcess } from './host/undo-executors.ts';
export {
  openUndoJournal,
  type ReadUndoJournal,
  type Registered,
  readUndoJournal,
  type UndoJournal,
  unfinished,
} from './host/undo-journal.ts';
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
