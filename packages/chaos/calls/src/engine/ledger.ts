import type { CaseSelection } from '@qflow/core';
import type { FindingsById } from '../findings/findings.ts';
import type { Located } from '../findings/locator.ts';
import type { Fixes } from '../fixes/fixer.ts';

/** The knowledge that all engines of one experiment share. */
export class Ledger {
  readonly findings: FindingsById = new Map();
  readonly located: Located = { framesByCall: new Map() };
  readonly fixes: Fixes = new Map();
  /** The causes that the user has been told of. */
  readonly announced = new Set<string>();
  /** The cases so far of each quota for the whole run. */
  readonly quotas = new Map<string, number>();
  /** The ids of the cases that have run in the pass of the best ones. */
  readonly bestCases = new Set<string>();
  hasRunCase = false;
  /** The endpoints that have sent a statement, reads too. Empty where the source does not know. */
  sendersOf: (shape: string) => readonly string[] = () => [];

  /** @throws Error where `--case` names none */
  verifySelection(selection: CaseSelection | undefined): void {
    if (typeof selection === 'object' && !this.hasRunCase)
      throw new Error(
        `there is no case "${selection.only}"; if the calls have changed, run the experiment without --case`,
      );
  }
}
