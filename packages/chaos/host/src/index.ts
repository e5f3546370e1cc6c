export { commandAlert } from './alerts/command.ts';
export { commandProbe, webProbe } from './alerts/probes.ts';
export { webhook } from './alerts/webhook.ts';
export { type Polling, until } from './child/until.ts';
export { fromMachineNs, hostClock } from './machine/clock.ts';
export { affinitiesOf, ownCores, setAffinity, whyNoCpuExhaustion } from './machine/cpu-affinity.ts';
export { holdingsNow } from './machine/holdings.ts';
export { limitMemory, memoryOf, restoreMemory } from './machine/memory-limit.ts';
export { limitOpenFiles, openFilesOf, restoreOpenFiles, whyNothingIsLimited } from './machine/open-files.ts';
export { procFiles, whyOthersAreUnknown } from './machine/others-load.ts';
export { readHost, whyMemoryIsUnknown } from './machine/reading.ts';
export { giveWay, niceOf } from './machine/scheduling/give-way.ts';
export { type SchedulingProbe, startSchedulingProbe } from './machine/scheduling/probe.ts';
export { spareOfHost } from './machine/spare.ts';
export { threadTimesOf, whyThreadsAreUnknown } from './machine/thread-times.ts';
export { usableMemoryBytes } from './machine/usable-memory.ts';
export { collectEarly, compileSparingly, SMALL_HEAP_OPTION, sparingOptions } from './machine/v8-options.ts';
export {
  setWallClock,
  tryClockJump,
  wallClockOffset,
  wallClockOffsets,
  whyNoClockJumps,
} from './machine/wall-clock/wall-clock.ts';
export { diallersOf } from './processes/diallers.ts';
export { entryFile, hostProgram } from './processes/entry-file.ts';
export { findProgram } from './processes/find-program.ts';
export {
  identityOf,
  identityText,
  isAnyStopped,
  membersOf,
  processChanges,
  programOf,
  scanProcesses,
  stateOf,
  whyIdentitiesAreUnknown,
} from './processes/identity.ts';
export { followOutput, lastLinesOf } from './processes/last-words.ts';
export { type Launch, settle, standingFor, startService } from './processes/launch.ts';
export { LogFile } from './processes/log-file.ts';
export { isLauncher, mainProcessesOf } from './processes/main-processes.ts';
export { processesMarked, variableOf } from './processes/marked-processes.ts';
export { markOf, markVariable } from './processes/marks.ts';
export { mayUseNetwork } from './processes/network-users.ts';
export { processTable } from './processes/process-tables/of-this-machine.ts';
export { startsWithinHint, untilReady } from './processes/ready.ts';
export { DiskUntouched, NodeDidNotStart, NodeIsDown, NodeIsUp } from './processes/refusals.ts';
export { contextOf, type ProcessContext, variablesIn } from './processes/restart/process-context.ts';
export { type Recipe, wrappedCommand } from './processes/restart/recipe.ts';
export { openOutput } from './processes/restart/service-files.ts';
export {
  type ProcessSignal,
  resume,
  type StopSignal,
  signal,
  signalKnown,
  signalSoon,
  untilReaped,
  untilState,
} from './processes/signals.ts';
export { closedConnections, type OpenSocket, socketTable } from './processes/socket-table.ts';
export { holdsPort, listenerAmong, serverAmong, socketsOf } from './processes/sockets.ts';
export {
  coverageOptions,
  describeExit,
  inherited,
  type ProcessExit,
  type SpawnedProcess,
  SpawnFailed,
  spawnProcess,
} from './processes/spawned-process.ts';
export { tagFor, tagOf, tagWrapper } from './processes/tags.ts';
export { unixListeners } from './processes/unix-listeners.ts';
export { isWriterOf } from './processes/writer.ts';
export { type Channel, channelTo } from './programs/channel.ts';
export { ProgramFailed, runProgram } from './programs/run-program.ts';
export { decodeUtf8, readText } from './read-text.ts';
export { pathInRepository } from './repository-path.ts';
export type { MaskLog } from './secrets/mask.ts';
export { hostCommands } from './undo/commands/host-commands.ts';
export { type HaltedRun, untilStopped } from './undo/halted-runs.ts';
export { type Halting, haltRuns, mayUse, type Reach, reachOf, resumeRuns } from './undo/halting.ts';
export { readHarmFile, writeHarmFile } from './undo/harm-file.ts';
export { closeEntries, openEntries } from './undo/journal-lines.ts';
export { fileLever, machineHalt } from './undo/kill-switch.ts';
export { nodeFoldersIn } from './undo/node-data.ts';
export { announce, killSwitchOfRun } from './undo/presence.ts';
export {
  findLeftovers,
  hasEnded,
  isNothing,
  isOnEngine,
  type Leftover,
  recover,
} from './undo/recovery.ts';
export { isIdentity, privateDirectoryOf, readRunRecords, removeRunRecord, writeRunRecord } from './undo/run-records.ts';
export { removeSharedMemory } from './undo/shared-memory.ts';
export { stateDirectory, whyStateIsUnwritable } from './undo/state-directory.ts';
export { openSyncedLines, readLines } from './undo/synced-lines.ts';
export { undoProcess } from './undo/undo-executors.ts';
export {
  openUndoJournal,
  readUndoJournal,
  unfinished,
} from './undo/undo-journal.ts';
export { endsWithCluster } from './undo/undo-lifetime.ts';
export { nodesToStart } from './undo/watchdog/reap.ts';
export { startWatchdog, type Watchdog } from './undo/watchdog/watchdog.ts';
export { writeWholeFile } from './undo/whole-file.ts';
