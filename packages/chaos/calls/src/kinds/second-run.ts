import { NOTHING } from '../cases/case.ts';
import type { Kind } from './kind.ts';

export const secondRun: Kind = {
  name: 'second-run',
  noun: 'second-run',
  suites: ['calls'],
  needs: [],
  plan: () => [],
  caseOf: () => ({ attempt: async () => NOTHING }),
};
