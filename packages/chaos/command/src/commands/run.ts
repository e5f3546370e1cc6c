export { catalogues } from '@qflow/runner';
export { run } from '@qflow/search';
