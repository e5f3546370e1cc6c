import type { Outside } from '@qflow/outside';
import { Differences } from './differences.ts';
import type { Part } from './part.ts';

/** The idempotency keys and the results of the providers' stand-in. */
export const outsidePart = ({ provider: { memory } }: Outside): Part => ({
  name: 'outside',
  differences: new Differences(),
  changes: async () => memory.changes(),
  restore: async (changes) => memory.restore(changes),
});
