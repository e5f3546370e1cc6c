import type { RuleName, Violation } from '../../cases/violation.ts';
import type { CheckName } from '../check-table.ts';
import type { Occurrence } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import type { Piece } from '../pieces.ts';

export interface Diagnosis {
  readonly title: string;
  readonly cure: string;
}

/** The words and the id of one way in which a case can go wrong. `Evidence` in `violation.ts` has its data, and `judge/` its level. */
export interface Rule<Name extends RuleName = RuleName> extends Omit<Diagnosis, 'title'> {
  readonly check: CheckName;
  title(phrases: Phrases): string;
  /** Follows the event of the attempt and a colon. @param sentenceOf gives that of another violation */
  sentence(violation: Violation<Name>, sentenceOf: (other: Violation) => string): string;
  /**
   * Replaces the usual words where the calls and the damage tell more.
   * @param uncaught the class of an error that the application has logged with its stack
   */
  diagnose?(occurrence: Occurrence<Name>, phrases: Phrases, uncaught: string | undefined): Partial<Diagnosis>;
  /** For a command, where the usual words speak of responses and retries. */
  ofCommand?(phrases: Phrases): Partial<Diagnosis> & { readonly sentence: string };
  /** In place of `cure`, for a task or a function. No client reads a status there. */
  readonly cureOfCall?: string;
  /** The reason why this failure may be no bug, with the line of the configuration that then applies. */
  hint?(violation: Violation<Name>): string;
  /** Findings that share it are shown as one, even on different lines. */
  cause?(occurrence: Occurrence<Name>): string | undefined;

  /** They make the id, which users store. Default: `traitsOfRows`. */
  traits?(occurrence: Occurrence<Name>, idOf: (other: Occurrence) => string): readonly string[];
  /** Beside the rows that differ. Baseline files hold it. Default: the name of the rule at each endpoint. */
  damage?(occurrence: Occurrence<Name>): readonly Piece[];

  /** An expiry or a retry may put it right, although no call was seen while the application was idle. */
  readonly mayHeal?: true;
  /** The application is restarted after it, or the next case would fail too. */
  readonly needsRestart?: true;
  /** The same for the stored data. */
  readonly needsNewData?: true;
}
