import type { CheckResult, ExperimentResult } from '@qflow/core';
import { readable } from './story/wording.ts';

/** A failed check that decides nothing: a warning, or an accepted failure. */
export interface Remark {
  readonly kind: 'warning' | 'accepted';
  readonly check: CheckResult;
  /** The check's name and reason, and the file's reason to accept it. */
  readonly text: string;
}

export function remarksOf({ warnings = [], accepted = [] }: ExperimentResult): readonly Remark[] {
  const textOf = ({ name, reason = 'no reason was given' }: CheckResult): string => `${name}: ${readable(reason)}`;
  return [
    ...warnings.map((check): Remark => ({ kind: 'warning', check, text: textOf(check) })),
    ...accepted.map((check): Remark => ({ kind: 'accepted', check, text: `${textOf(check)} (why: ${check.why})` })),
  ];
}
