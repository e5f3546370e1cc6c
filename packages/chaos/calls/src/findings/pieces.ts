import type { Damage } from '@qflow/core';
import type { RuleName } from '../cases/violation.ts';
import type { Occurrence } from './occurrence.ts';
import { traitsOfCall } from './traits.ts';

/** One piece of damage. The case as a whole gives its trigger. */
export type Piece = Omit<Damage, 'trigger'>;

export const wordsOf = (rule: RuleName): string => rule.replaceAll('-', ' ');

/** The piece with the name of the broken rule. */
export const pieceOf = (
  { violation }: Occurrence,
  { service, table }: Pick<Piece, 'service' | 'table'> = {},
): Piece => ({
  kind: wordsOf(violation.rule),
  ...(service && { service }),
  ...(table && { table }),
});

export function atFaultedCall(occurrence: Occurrence): Piece {
  const [service, table] = traitsOfCall(occurrence);
  return pieceOf(occurrence, { service, table });
}

export function atEach({ requests = [] }: Occurrence, piece: Piece): readonly Piece[] {
  const writers = requests.filter(({ isNoEndpoint }) => !isNoEndpoint);
  const names = (writers.length > 0 ? writers : requests).map(({ name }) => name);
  return names.length === 0 ? [piece] : names.map((endpoint) => ({ endpoint, ...piece }));
}
