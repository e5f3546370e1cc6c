import { experimentCatalogue } from '@qflow/plugin';
import { withStorageSuite } from '@qflow/systems';

/** What `list` prints. The published package holds it as plain data, and loads no experiment for it. */
export const experiments = withStorageSuite(experimentCatalogue, { name: 'any', workloads: [] }).map(
  ({ name, question }) => ({
    name,
    question,
  }),
);
