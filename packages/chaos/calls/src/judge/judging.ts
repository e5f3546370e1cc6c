import type { Grader, GraderFor } from './grader.ts';
import type { CaseRecord, OracleName } from './record.ts';

/** A record while it is judged. `declared` knows only the description: which lines are messages, and which `compare` insists on. */
export type Judging<Name extends OracleName = OracleName> = CaseRecord<Name> & {
  readonly graderFor: GraderFor;
  readonly declared: Pick<Grader, 'isMessage' | 'isInsistedOn'>;
};
