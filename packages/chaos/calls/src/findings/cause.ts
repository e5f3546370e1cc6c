import { type CodePlace, type Consequence, type Damage, levelOf } from '@qflow/core';
import { digestOf } from '../cases/case-id.ts';
import { isAmong } from '../instruments/trace/call.ts';
import { noiseOf } from '../judge/signs/noise.ts';
import type { Occurrence } from './occurrence.ts';
import { ruleOf } from './rules/catalogue.ts';

/**
 * Findings that share this digest are shown as one. The report also joins those of one check on the same line.
 * A note stands for all of its kind, unless its line has to change.
 */
export function groupOf(
  occurrence: Occurrence,
  {
    consequence,
    damage,
    places = [],
  }: { consequence: Consequence; damage?: readonly Damage[]; places?: readonly CodePlace[] },
): string | undefined {
  const { violation } = occurrence;
  if (levelOf(consequence) === 'note' && violation.rule !== 'unsorted-locks')
    return digestOf(noiseOf(violation) ?? violation.rule);
  const [place] = places;
  const line = place?.line === undefined ? undefined : `${place.file}:${place.line}`;
  const cause = ruleOf(violation).cause?.(occurrence) ?? line ?? statementsOf(occurrence, damage ?? []);
  return cause && digestOf(`${violation.rule} ${cause}`);
}

/** Without a line, one cause is the same damage by the same statements. */
function statementsOf({ steps, point }: Occurrence, all: readonly Damage[]): string | undefined {
  const damage = all.filter(({ incidental }) => !incidental);
  const tables = damage.flatMap(({ table }) => table ?? []);
  const writes = steps.flatMap(({ call }) =>
    call?.kind === 'write' && tables.some((one) => isAmong(one, call.writes)) ? call.shape : [],
  );
  const failed = steps.find(({ call }) => call?.outcome === 'error')?.call ?? point;
  const statements = writes.length > 0 ? writes : failed?.touches.length ? [failed.shape] : [];
  const traits = [...statements, ...damage.map(({ endpoint, ...one }) => JSON.stringify(one))];
  return statements.length === 0 ? undefined : [...new Set(traits.sort())].join();
}
