import { namesOf } from '../../instruments/effects/compare.ts';
import type { Rule } from './rule.ts';

export const failedJob: Rule<'failed-job'> = {
  check: 'across-systems',
  title: ({ who }) => `the job of ${who} ends as failed, and leaves a part of its work`,
  sentence: ({ left }) => `its job ends as failed, and the change of ${namesOf(left)} stays`,
  cure: 'Undo these steps on the error path of the job, or try it again until it is done.',
};
