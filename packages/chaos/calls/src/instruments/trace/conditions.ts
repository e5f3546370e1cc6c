import { traitsOf } from '@qflow/protocols';
import { uniq } from 'es-toolkit';
import type { Call } from './call.ts';

/** The columns that a statement compares with values. */
export const comparedColumnsOf = ({ shape }: Call): readonly string[] =>
  [...shape.matchAll(/(\w+) (?:= |in \()\?|\?(?:::\w+)? = (?:\w+\.)*(\w+)/g)].map(([, left, right]) => left ?? right!);

/**
 * The columns that would be unique if a lookup may find only one row. Undefined unless its condition only compares columns with values.
 * Rows in another state, such as cancelled ones, may be many.
 */
export function lookupKeysOf(read: Call): readonly string[] | undefined {
  const condition = / where (.*?)(?: order by | limit | fetch |$)/.exec(read.shape)?.[1] ?? '';
  const parts = condition.split(' and ').map((part) => part.replace(/^\(+|\)+$|::\w+/g, ''));
  const isPlain = parts.every((part) => /^([\w.]+ = \?|\? = [\w.]+)$/.test(part));
  // In a document, a dot leads to a nested field.
  const columns = traitsOf(read.protocol).storesDocuments
    ? parts.map((part) => part.replace(' = ?', ''))
    : uniq(comparedColumnsOf(read));
  const hasState = columns.some((column) => /(^|_)(state|status|active|deleted|enabled|is)($|_)/.test(column));
  return isPlain && !hasState ? columns : undefined;
}
