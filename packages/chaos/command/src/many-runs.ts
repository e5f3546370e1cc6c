// `run` imports this file late, so that a single run loads no search.
export { dryRunSearch, searchSimulation, searchSystem } from '@qflow/search';
