import { NOTHING } from '../cases/case.ts';
import type { Kind } from './kind.ts';

export const burst: Kind = {
  name: 'burst',
  noun: 'burst',
  suites: ['races'],
  needs: [],
  plan: () => [],
  caseOf: () => ({ attempt: async () => NOTHING }),
};
