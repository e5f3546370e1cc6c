import { NOTHING } from '../cases/case.ts';
import type { Kind } from './kind.ts';

/** Judges the requests that the references have sent, since a bug that needs no fault would otherwise become the norm. */
export const invariant: Kind = {
  name: 'invariant',
  noun: 'the invariant without a fault',
  description: 'Runs the command of `invariant` after requests without a fault.',
  suites: ['races', 'calls'],
  needs: [],
  plan: ({ hasInvariant }) => (hasInvariant ? [{ call: 'requests in turn', fault: 'none', rank: -1 }] : []),
  caseOf: (_, { verifier }) => ({
    attempt: async () => ({
      ...NOTHING,
      event: 'requests ran one after the other, without a fault',
      violations: await verifier.invariant(),
    }),
  }),
};
