// The worker loads these late: it listens for an abort and takes its lease first.
export { formats } from '@qflow/report';
export { alertsOf, catalogues, resolveRequest, runExperiments, runResolved } from '@qflow/runner';
