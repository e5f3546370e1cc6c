import { findingId } from '@qflow/core';
import type { Occurrence } from './occurrence.ts';
import { ruleOf } from './rules/catalogue.ts';
import { traitsOfRows } from './traits.ts';

export function idOf(occurrence: Occurrence): string {
  const rule = ruleOf(occurrence.violation);
  return findingId(rule.check, [
    occurrence.violation.rule,
    ...(rule.traits?.(occurrence, idOf) ?? traitsOfRows(occurrence)),
  ]);
}
