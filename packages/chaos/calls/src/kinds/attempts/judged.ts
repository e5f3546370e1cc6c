import type { Violation } from '../../cases/violation.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import type { Grader, Grounds } from '../../judge/grader.ts';
import { graderOf, judge } from '../../judge/judge.ts';
import type { CaseRecord } from '../../judge/record.ts';

type Given = Pick<Sampling, 'sampler'>;

/** Gives a record the roles that are known by now, and hands it to the judge. */
export const judged = ({ sampler }: Given, record: CaseRecord): readonly Violation[] =>
  judge({ ...record, roles: sampler.roles });

/** For a kind that has to know whether two states are alike, in order to choose its next step. */
export const graderIn = ({ sampler }: Given, grounds: Grounds): Grader => graderOf(grounds, sampler.roles);
