export { type KnownCoverage, testedSchema, untestedSchema } from './baseline/coverage.ts';
export {
  type Damage,
  damageSchema,
  joinedDamage,
  joinedPairings,
  lackingDamage,
  type Pairing,
  pairingSchema,
} from './baseline/damage.ts';
export { endpointMatcher, matchFindings } from './baseline/matching.ts';
export { type EarlierEndpoint, type EarlierRun, type TestedPath, testedPathSchema } from './baseline/tested-path.ts';
export { nameMatcher } from './baseline/written-names.ts';
export { messageOf } from './cluster/bounded.ts';
export type {
  CallTap,
  DisconnectOptions,
  HttpWrite,
  Repair,
  TapReading,
  TracedCall,
  Trap,
} from './cluster/call-tap.ts';
export type { Call, CallControl, CallProbe, CallProtocol, CallTraffic } from './cluster/calls.ts';
export { type Cause, errorAndCauseOf, measuredCause, NOT_UNDERSTOOD } from './cluster/cause.ts';
export type { Client, Outcome, PlannedOperation } from './cluster/client.ts';
export { ABORTED, MISMATCH, onlyReads, REFUSED } from './cluster/client.ts';
export type { BackupControl, CloneControl, CloneKind } from './cluster/clones.ts';
export { DISK_RESTORE, STRANGERS, TWINS } from './cluster/clones.ts';
export type { Cluster, ClusterNode, Holdings, HostReading, LogLine, Observation, RunClock } from './cluster/cluster.ts';
export {
  type Command,
  type CommandHost,
  type CommandUndo,
  DEFAULT_COMMAND_TIMEOUT_MS,
  MAX_COMMAND_TIMEOUT_MS,
  type ProgramExit,
} from './cluster/commands.ts';
export type { ComposeProject } from './cluster/compose-project.ts';
export type { Conditions } from './cluster/conditions.ts';
export type {
  AppliedRule,
  DirectedLink,
  DiskControl,
  FileControl,
  LinkControl,
  LinkCounter,
  LinkProbe,
  LinkTraffic,
  ProbeRequest,
  ProcessControl,
  ProcessIdentity,
  ProcessState,
  Sync,
} from './cluster/controls.ts';
export { CLIENTS, type FileDamage, RuleRefused } from './cluster/controls.ts';
export type { Egress, EgressControl, OpenPort, Sandbox, SandboxRequest, UnnamedAddress } from './cluster/egress.ts';
export type { DeployRequest, Environment, EnvironmentName, OfWorker, Spare } from './cluster/environment.ts';
export {
  EXTENSION_CONTROLS,
  EXTENSION_HELPERS,
  type Extension,
  type ExtensionHost,
  type Machine,
  type StartedExtension,
} from './cluster/extension.ts';
export type { DataCopy, FirstStart } from './cluster/first-start.ts';
export type { EntryChange, FolderControl, Folders } from './cluster/folders.ts';
export { type Harming, harming, type Means, type MeansTable } from './cluster/harming.ts';
export { clockJumped } from './cluster/harms/clock-jumped.ts';
export { type ClockSkew, clockSkewed } from './cluster/harms/clock-skewed.ts';
export { connectionsHeld } from './cluster/harms/connections-held.ts';
export { cpuExhausted } from './cluster/harms/cpu-exhausted.ts';
export { type Descriptors, descriptorsExhausted } from './cluster/harms/descriptors-exhausted.ts';
export { diskFull } from './cluster/harms/disk-full.ts';
export { diskSlowed } from './cluster/harms/disk-slowed.ts';
export { WIPE_ON_REQUEST } from './cluster/harms/disk-wiped.ts';
export type { Harm, LastingHarm } from './cluster/harms/harm.ts';
export { type MemoryHeld, memoryLimited } from './cluster/harms/memory-limited.ts';
export { processorTaken, type ThreadTimes } from './cluster/harms/processor-taken.ts';
export { slowed, type Turns } from './cluster/harms/slowed.ts';
export { type ArmedStop, anyEvent, rareEvent, stopArmed } from './cluster/harms/stop-armed.ts';
export { type Capability, capabilities, harmNamed, harms, lastingHarms } from './cluster/harms/table.ts';
export type { Healing } from './cluster/healing.ts';
export { RunHealing } from './cluster/healing.ts';
export type { HookContext, Hooks } from './cluster/hooks.ts';
export type { Journal, JournalEntry } from './cluster/journal.ts';
export type { CallRule, LinkRule, LinkRuleInput, PacketRule } from './cluster/link-rule.ts';
export { firstBytesSchema, isOfPackets, linkRuleSchema } from './cluster/link-rule.ts';
export type { Mark } from './cluster/mark.ts';
export { causeOf } from './cluster/migrate-cause.ts';
export { type OutputEnd, quoteOutput } from './cluster/output-end.ts';
export { broadcastLevels, DEFAULT_ISOLATION, hasSnapshots, type Promises, type Terms } from './cluster/promises.ts';
export type { HistoryRecorder } from './cluster/recorder.ts';
export type { ResidueFinding } from './cluster/residue.ts';
export { leaderOf } from './cluster/select.ts';
export type { NodeSelection } from './cluster/selection.ts';
export { describeSelection } from './cluster/selection.ts';
export { clusterNodesOf, reachedBy, type Service, serversOf } from './cluster/services.ts';
export { NodeDidNotStart, restartTimeoutMs, startTimeoutMs } from './cluster/starting.ts';
export type {
  AttachedCommand,
  Blame,
  ClientRequest,
  CommandSpecification,
  HarmFile,
  InProcessClientRequest,
  InProcessNode,
  Listening,
  LogRecord,
  MessageProbe,
  MessageProbes,
  MessageRule,
  MessagesProbed,
  PreparedTarget,
  PrepareRequest,
  StartCommand,
  Target,
} from './cluster/target.ts';
export { ConnectionLost } from './cluster/target.ts';
export { toleranceOf, usualTolerance } from './cluster/tolerance.ts';
export { type Lift, type Lifted, type Undo, undoSchema } from './cluster/undo.ts';
export * from './cluster/volumes.ts';
export { counted } from './counted.ts';
export { CALL_TAP, type CaseRun, type CaseSelection, type Cases, FIRST_START } from './experiment/cases.ts';
export { categoryNames, categoryOfSuite } from './experiment/categories.ts';
export type { RunConfiguration } from './experiment/configuration.ts';
export { runConfigurationSchema } from './experiment/configuration.ts';
export type { ExperimentDefinition } from './experiment/define.ts';
export { experiment, needsOf, sizedFor, sizeOf, suiteOf, unsizedExperiment } from './experiment/define.ts';
export type { Experiment, LeftOut, Subject } from './experiment/experiment.ts';
export { fit, fitted, misfit } from './experiment/fits.ts';
export { forTarget } from './experiment/for-target.ts';
export { withNeedsOf } from './experiment/needs.ts';
export { Obstacle } from './experiment/obstacle.ts';
export { offersOf } from './experiment/offer.ts';
export { faultsPerRound, hasRounds, roundsOf } from './experiment/rounds.ts';
export { policyOf } from './experiment/run-policy.ts';
export { greatestDurationMs, scheduleOf } from './experiment/schedule.ts';
export type { Probe, StopCondition } from './experiment/stop-condition.ts';
export { defaultStopConditions, describeStop } from './experiment/stop-condition.ts';
export { failoverWaitMs, LEAST_RATE, reactionMs } from './experiment/terms.ts';
export type { TimelineEntry } from './experiment/timeline.ts';
export { at, every, inTurn, seconds, startOf, when } from './experiment/timeline.ts';
export { worstByService } from './experiment/worst-by-service.ts';
export { configured, plainConfiguration } from './exploration/configured.ts';
export { draw } from './exploration/draw.ts';
export { explicitTimeline } from './exploration/explicit-timeline.ts';
export type { FailureKind } from './exploration/failure.ts';
export { failedChecks, failsAlike, failureOf } from './exploration/failure.ts';
export type { DrawRequest } from './exploration/request.ts';
export type { RunFile } from './exploration/run-file.ts';
export { parseRunFile, printRunFile, runFileFormat, runFileVersion } from './exploration/run-file.ts';
export type { Tally } from './exploration/search/behaviour.ts';
export { Behaviour } from './exploration/search/behaviour.ts';
export { Corpus } from './exploration/search/corpus.ts';
export { type KeptWorld, printCorpus, worldsOfCorpus } from './exploration/search/corpus-format.ts';
export type { Candidate, SearchRequest } from './exploration/search/search.ts';
export { Search } from './exploration/search/search.ts';
export { fewestParts } from './exploration/shrink/delta-debugging.ts';
export type { Shrunk } from './exploration/shrink/shrink.ts';
export { shrink } from './exploration/shrink/shrink.ts';
export { simplerValues } from './exploration/shrink/simpler-values.ts';
export * from './faults/catalogue.ts';
export { type CommandFaultOptions, commandFault } from './faults/command-fault.ts';
export { describeFault } from './faults/describe.ts';
export type { Fault, FaultData, Proof } from './faults/fault.ts';
export {
  control,
  type FaultOptions,
  faultDataSchema as faultSchema,
  harmEach,
  leftOn,
} from './faults/fault-options.ts';
export { hardness, intensityField, type LinkFaultOptions, linkFault, linkFields } from './faults/link-fault.ts';
export type { SearchUsage } from './faults/search-usage.ts';
export { whyNotFillable } from './faults/victim-placeholders.ts';
export { VictimDisks } from './faults/volume-fault.ts';
export { groupBy, groupsOf, isNonEmpty, type NonEmpty } from './groups.ts';
export { type InjectionWindow, injectedNs, injectionWindows, isWithin } from './history/injection-windows.ts';
export { recordHistory } from './history/record.ts';
export { harmWindows, partitionsOf, type Window } from './history/windows.ts';
export type { Metric } from './metrics/metric.ts';
export { meanOf, meanTimeOf, quantileOf } from './metrics/statistics.ts';
export { detections } from './metrics/time-to-detect.ts';
export { corePlugin } from './plugin/core-plugin.ts';
export type { FaultGenerator, Generators, PermanentFault } from './plugin/generators.ts';
export type {
  ClusterCommands,
  Platform,
  PlatformFlags,
  PlatformIo,
  PlatformPlugin,
  Reservation,
  ReservingRun,
} from './plugin/platform.ts';
export type { Plugin, System } from './plugin/plugin.ts';
export { Registry } from './plugin/registry.ts';
export type { TestsResult } from './result/case.ts';
export {
  type CaseDifference,
  type CaseFinding,
  type CaseResult,
  type CaseStep,
  caseEvents,
  casesIn,
  findingsOf,
  valuesOfEvents,
  wasInjected,
} from './result/case.ts';
export { categoriesOf } from './result/categories-of.ts';
export { withoutNumber } from './result/causes.ts';
export type { Chain } from './result/chain.ts';
export type { PathResult } from './result/endpoint.ts';
export {
  ENDPOINTS_TESTED,
  type EndpointResult,
  endpointFrom,
  endpointsIn,
  endpointsOf,
  hasVerdict,
  lacksCases,
  mayStayUntested,
  type Unit,
  unitsOf,
  WHOLE_TRAFFIC,
  whyUntested,
} from './result/endpoint.ts';
export { isInScope, namesBehind } from './result/experiment-id.ts';
export {
  type CodePlace,
  type Consequence,
  checkOfFinding,
  consequences,
  type DataLibrary,
  type Finding,
  type FixChange,
  type Frame,
  failsRun,
  findingId,
  type Level,
  levelOf,
  levels,
  type NotTried,
  type TriedFix,
} from './result/finding.ts';
export { type FindingWithEvidence, findingsIn, type Occurrence, selectionOf } from './result/findings.ts';
export { KnownTraffic } from './result/known-traffic.ts';
export {
  argumentsOfRerun,
  printArguments,
  printRerun,
  type Rerun,
  type RerunSelection,
  rerunSchema,
} from './result/replay.ts';
export type { Progress, Reporter } from './result/reporter.ts';
export * from './result/result.ts';
export type { Deployments, Lease } from './run/attempts.ts';
export { choose } from './run/choose.ts';
export { armStops } from './run/injection/armed-stop.ts';
export { rehearsal } from './run/injection/rehearsal.ts';
export { Interrupted } from './run/interrupted.ts';
export { measuresFailover } from './run/measure-failover.ts';
export { mergeResults, type RawFigures } from './run/merge.ts';
export type { ChainBlock } from './run/phases/follow-chain.ts';
export { describeLack } from './run/phases/liveness.ts';
export { type Look, quietMsOn, untilAtRest } from './run/phases/rest.ts';
export type { ExperimentPlace, RunPlace } from './run/place.ts';
export { memoryPlace } from './run/place.ts';
export type { RunnerOptions } from './run/runner.ts';
export { ChaosTestRunner, fittedToRun } from './run/runner.ts';
export type { SuiteOptions } from './run/suite.ts';
export { ChaosTestSuite } from './run/suite.ts';
export { NeverEnds, TERMINATES } from './run/verdict/endless.ts';
export { exitCodeOf } from './run/verdict/exit-code.ts';
export { frameworkChecks } from './run/verdict/framework-checks.ts';
export { logsOf, withLogs } from './run/verdict/log-evidence.ts';
export type { Alert, AlertChannel, AlertEvent } from './safety/alert.ts';
export { alertEvents } from './safety/alert.ts';
export { CircuitBreaker } from './safety/circuit-breaker.ts';
export { conditionsOf } from './safety/conditions.ts';
export { limitOf } from './safety/gate.ts';
export { HostWatch } from './safety/host-watch.ts';
export { Unhealthy } from './safety/judge-stop-condition.ts';
export type { Halt, KillSwitch } from './safety/kill-switch.ts';
export { Halted } from './safety/kill-switch.ts';
export { missingGuard, type Production } from './safety/production.ts';
export type { SafetyRules } from './safety/rules.ts';
export { defaultSafetyRules, EVERY_CHECK, safetyRulesSchema } from './safety/rules.ts';
export { parseDuration } from './settings/duration.ts';
export { flagsOf } from './settings/flags.ts';
export { Misuse } from './settings/misuse.ts';
export { nearest } from './settings/nearest.ts';
export { fillPlaceholders, type Placeholder, type PlaceholderScope, placeholdersIn } from './settings/placeholders.ts';
export { resolveSettings } from './settings/resolve.ts';
export type { ChaosTestConfig } from './settings/settings.ts';
export { settingsSchema } from './settings/settings.ts';
export { blocks } from './workloads/blocks.ts';
export { broadcast } from './workloads/broadcast.ts';
export { workloads } from './workloads/catalogue.ts';
export { documents } from './workloads/documents.ts';
export { isServed } from './workloads/driver.ts';
export { type RegisterOptions, register } from './workloads/register.ts';
export { set } from './workloads/set.ts';
export { drawSizes, filled, unfilled } from './workloads/sizes.ts';
export { spending } from './workloads/spending.ts';
export { transactions } from './workloads/transactions.ts';
export type { Due, Heels, Workload } from './workloads/workload.ts';
export type { WorkloadRun } from './workloads/workload-run.ts';
