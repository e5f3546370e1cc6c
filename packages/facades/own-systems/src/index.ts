// The names that @qflow/own-systems had in 0.2.0.
import { composeHosting } from '@qflow/compose';
import { type HostingKind, processHostingKind } from '@qflow/systems';

export type {
  AttachOptions,
  CommandOptions,
  DatabaseNode,
  DatabaseOptions,
  DeployOptions,
  EtcdOptions,
  HostingKind,
  Naming,
  NeededProgram,
  NodePlace,
  Operations,
  OwnSystem,
  RedisOptions,
  RequestTemplate,
  RollingUpgradeOptions,
  StartedNode,
  WrittenSystem,
} from '@qflow/systems';
export {
  Aborted,
  answersUnderstood,
  appExperiment,
  applicationOf,
  checkRequests,
  command,
  database,
  defaultsOf,
  descriptionOf,
  etcd,
  experimentsOf,
  exportedSystem,
  failover,
  hostedSystem,
  httpSystem,
  labelsOf,
  loadsOf,
  NOT_UNDERSTOOD,
  nats,
  operatorStep,
  ownLabels,
  placeholders,
  postgres,
  presetSchemas,
  promiseChecks,
  redis,
  requestsSchema,
  rollingUpgrade,
  stepFaults,
  whyMissing,
  without,
  withStorageSuite,
  wordsOf,
  writtenSystem,
  writtenSystemSchema,
} from '@qflow/systems';

export const hostingKinds: readonly HostingKind[] = [processHostingKind, composeHosting];

export const hostingKindOf = (description: object): HostingKind =>
  hostingKinds.find(({ key }) => Object.hasOwn(description, key)) ?? processHostingKind;
