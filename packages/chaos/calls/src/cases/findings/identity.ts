import { findingId } from '@qflow/core';
import { checkNameOf } from '../policy.ts';
import { ruleOf } from '../rules/catalogue.ts';
import type { Sighting } from './sighting.ts';
import { traitsOfRows } from './traits.ts';

export const idOf = (sighting: Sighting): string => idWith(sighting, ruleOf(sighting.alarm).laterTraits?.(sighting));

export function idWith(sighting: Sighting, more: readonly string[] = []): string {
  const traits = ruleOf(sighting.alarm).traits?.(sighting, idWith) ?? traitsOfRows(sighting);
  return findingId(checkNameOf(sighting), [sighting.alarm.rule, ...traits, ...more]);
}
