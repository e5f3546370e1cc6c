// The public API. Every name is a promise to users: index.test.ts pins the list, and the reference is printed from it.

// Running experiments

export { Misuse, memoryPlace, settingsSchema } from '@qflow/core';
export { experimentCatalogue, quickSet } from '@qflow/plugin';
export { type ChaosTestOptions, chaosTest } from './chaos-test.ts';
export type { ChaosOptions } from './library/options.ts';
export { ChaosTestRunner, type RunnerResult } from './library/runner.ts';
export {
  ByzantineNodeTests,
  ChaosTestSuite,
  DistributedSystemChaosTests,
  NetworkPartitionTests,
  NodeFailureTests,
  ResourceExhaustionTests,
} from './library/suite.ts';

// Writing an experiment

export { at, every, experiment, inTurn, seconds, when } from '@qflow/core';
export { rollingUpgrade } from '@qflow/systems';

// Faults

export {
  bandwidth,
  commandFault,
  corruptFiles,
  crash,
  crashLoop,
  crashPoints,
  damageLog,
  describeSelection,
  diskError,
  exhaustCpu,
  fewDescriptors,
  fullDisk,
  garble,
  holdConnections,
  httpError,
  latency,
  littleMemory,
  loseResponses,
  oldDisk,
  packetFault,
  packetLoss,
  partition,
  pause,
  powerFailure,
  refuseConnections,
  relapse,
  resetLinks,
  restart,
  shortConnections,
  skewClock,
  slow,
  slowDisk,
  stallLinks,
  sybils,
  terminate,
  truncateResponses,
  twin,
  wipe,
  withhold,
} from '@qflow/core';
export {
  busySteps,
  damageBlocks,
  falseResults,
  flood,
  lie,
  messageFault,
  misguide,
  oldHistory,
  replace,
  runawaySteps,
  strangers,
} from '@qflow/plugin';
export {
  accusesNoHonestNode,
  bothHalvesSigned,
  excludesAccused,
  finalizesOnlyWithQuorum,
  slowRequests,
} from '@qflow/suites';
export { failover, operatorStep } from '@qflow/systems';

// Workloads

export { blocks, broadcast, documents, register, set, spending, transactions, workloads } from '@qflow/core';
export { everything, flows, locks, mixed } from '@qflow/plugin';

// Checks

export * as checkers from '@qflow/checkers';
export {
  allOrNothing,
  availableFor,
  blocksTrue,
  clocksFollowCauses,
  degradesAtMost,
  deliveredInTime,
  documentsMerged,
  nodesSurvive,
  noLeak,
  noTrend,
  nothingPilesUp,
  refusesWithoutQuorum,
  replacedForGood,
  servesThoseConnected,
  servesWithinTolerance,
  spentOnce,
  titlesAgree,
} from '@qflow/suites';

// Targets

export { ConnectionLost, MISMATCH } from '@qflow/core';
export {
  Aborted,
  command,
  type DatabaseNode,
  type DatabaseOptions,
  database,
  etcd,
  httpSystem,
  type NodePlace,
  nats,
  type Operations,
  type OwnSystem,
  postgres,
  redis,
} from '@qflow/systems';
export { qflow } from '@qflow/targets';

// Environments

export { processes, simulation } from '@qflow/environments';

// Safety

export { safetyRulesSchema } from '@qflow/core';
export {
  commandAlert,
  commandProbe,
  fileLever,
  findLeftovers,
  recover,
  stateDirectory,
  webhook,
  webProbe,
} from '@qflow/host';

// Results and metrics

export { categoriesOf, meanOf, quantileOf } from '@qflow/core';
export { consoleReporter, resultJsonSchema } from '@qflow/report';
export { formats, migrateResult, resultSchema } from './library/stored-results.ts';

// Types

export type { Checker } from '@qflow/checkers';
export type {
  AlertChannel,
  ChaosTestConfig,
  ChaosTestResults,
  Client,
  Cluster,
  ClusterNode,
  DeployRequest,
  Environment,
  Experiment,
  ExperimentResult,
  Fault,
  InProcessNode,
  Metric,
  NodeSelection,
  Plugin,
  Reporter,
  Service,
  Target,
  Workload,
} from '@qflow/core';
export type { Change, ReportFormat } from '@qflow/report';
