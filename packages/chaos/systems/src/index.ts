export { type Application, newKey, operationNamed, urlOf, valueFor } from './application/application.ts';
export { promiseChecks } from './application/checks/by-name.ts';
export { without } from './application/checks/without.ts';
export { applicationOf, defaultsOf } from './application/described.ts';
export { appExperiment, WITHIN_MS } from './application/experiment.ts';
export { type FirstRequest, openSession } from './application/first-requests.ts';
export { exitOf as runInvariant, filledIn as withAddresses } from './application/invariant.ts';
export type { ItemOperation } from './application/operations.ts';
export {
  explainUnnamed,
  outsideNamed,
  recordWarnings,
  unnamedIn,
  warningsOf,
  whyUnguarded,
} from './application/outside.ts';
export { QUICK_EXPERIMENTS, quickNames } from './application/quick.ts';
export { canSend, sendSingle, showsPromised, type Use, useOf } from './application/single.ts';
export { items } from './application/workload.ts';
export type { AttachOptions } from './command/attached.ts';
export { type CommandOptions, command } from './command/command.ts';
export type { DeployOptions } from './command/deployed.ts';
export { database } from './database/database.ts';
export type { DatabaseNode, DatabaseOptions } from './database/options.ts';
export { failover, operatorStep, stepFaults } from './database/steps.ts';
export { experimentsOf } from './description/experiments-of.ts';
export { hostedSystem } from './description/hosted-system.ts';
export { processHostingKind } from './description/process-hosting.ts';
export { writtenSystemSchema } from './description/schema.ts';
export { httpSystem } from './description/target.ts';
export { withStorageSuite } from './experiments/storage/suite.ts';
export { rollingUpgrade } from './experiments/upgrade/rolling-upgrade.ts';
export { type ErrorSign, errorSignsIn, reportsError } from './http/envelope.ts';
export { decompressed } from './http/exchange.ts';
export { leavesOf } from './http/fields.ts';
export type { Hosting, HostingKind } from './http/hosting.ts';
export { placeholders } from './http/placeholders.ts';
export { refusesOutsideCalls } from './http/refusal.ts';
export { isRefusal, type Refusals } from './http/refusals.ts';
export type { RequestTemplate, Step } from './http/request-template.ts';
export { allHolesOf, holesIn, holesOf } from './http/request-template.ts';
export { checkRequests, requestsSchema } from './http/requests.ts';
export { either, readBy } from './http/schema-parts.ts';
export { wordsOf } from './http/words.ts';
export { Aborted, type Operations } from './operations/operations.ts';
export { presets as servicePresets } from './presets/catalogue.ts';
export { etcd } from './presets/etcd/etcd.ts';
export { imageName, openImage, openLocalEngine, platformName } from './presets/image.ts';
export { nats } from './presets/nats/nats.ts';
export { missingExtensions } from './presets/postgres/extensions.ts';
export { postgres } from './presets/postgres/postgres.ts';
export { redis } from './presets/redis/redis.ts';
export { presetSchemas } from './presets/schemas.ts';
export { saveInbox } from './presets/smtp/save-inbox.ts';
export { descriptionOf, withDescription } from './system/description.ts';
export { ownLabels } from './system/labels.ts';
export { exportedSystem, type OwnSystem } from './system/own-system.ts';
export type { NodePlace } from './system/place.ts';
export { disagreement, whyNotServing } from './system/preflight.ts';
export { whyMissing } from './system/program.ts';
export { WrongSetting } from './system/wrong-setting.ts';
