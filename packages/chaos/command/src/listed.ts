import { experimentCatalogue } from '@qflow/suites';

/** What `list` prints. The published package holds it as plain data, and loads no experiment for it. */
export const experiments = experimentCatalogue.map(({ name, question }) => ({ name, question }));
