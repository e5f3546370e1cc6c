import { NOTHING } from '../cases/case.ts';
import type { Kind } from './kind.ts';

export const unansweredCall: Kind = {
  name: 'unanswered-call',
  noun: 'unanswered-call',
  suites: ['calls'],
  needs: [],
  plan: () => [],
  caseOf: () => ({ attempt: async () => NOTHING }),
};
