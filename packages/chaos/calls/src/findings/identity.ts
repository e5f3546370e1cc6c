import { findingId } from '@qflow/core';
import type { Sighting } from './occurrence.ts';
import { ruleOf } from './rules/catalogue.ts';
import { traitsOfRows } from './traits.ts';

export function idOf(sighting: Sighting): string {
  const rule = ruleOf(sighting.alarm);
  return findingId(rule.check, [sighting.alarm.rule, ...(rule.traits?.(sighting, idOf) ?? traitsOfRows(sighting))]);
}
