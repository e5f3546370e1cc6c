import { subjectsOf } from '../../instruments/effects/compare.ts';
import type { Rule } from './rule.ts';

export const lateJob: Rule<'late-job'> = {
  check: 'across-systems',
  title: ({ race }) => `a job sees the other request in ${race}`,
  sentence: ({ mismatch }) => `a job leaves ${subjectsOf(mismatch)} as in no serial order`,
  cure: 'A job saw the other request. Check that this outcome is intended, and state it under "invariant" if it is not.',
};
