import type { Compared } from '../../cases/violation.ts';
import { namesOf } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import type { Rule } from './rule.ts';

declare module '../../cases/violation.ts' {
  interface Evidence {
    /** `left`: the work that a job has done before it ended as failed. */
    'failed-job': Compared & { left: readonly Line[] };
  }
}

export const failedJob: Rule<'failed-job'> = {
  check: 'across-systems',
  consequence: 'minor',
  title: ({ who }) => `the job of ${who} ends as failed, and leaves a part of its work`,
  sentence: ({ left }) => `its job ends as failed, and the change of ${namesOf(left)} stays`,
  cure: 'Undo these steps on the error path of the job, or try it again until it is done.',
};
