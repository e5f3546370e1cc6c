import { type Mismatch, pairsIn, pathsThatDiffer, storedIn } from '../effects/compare.ts';
import type { Line } from '../effects/masks.ts';

/** The stored effect of a race whose held job had already written, before and after the other request. */
export interface MidJob {
  readonly atHold: readonly Line[];
  readonly atRelease: readonly Line[];
}

/**
 * A job of several steps is no transaction, so a request between them may leave a mix of the serial orders, as a cancellation does.
 * The mix is sound unless the job overwrites that request, or breaks a field on which all orders agree.
 */
export function isSoundMix(
  { missing, extra }: Mismatch,
  atEnd: readonly Line[],
  { atHold, atRelease }: MidJob,
  serial: readonly (readonly Line[])[],
): boolean {
  return pairsIn({ missing: storedIn(missing), extra: storedIn(extra) }).every((pair) => {
    const { name, fact } = (pair[0] ?? pair[1])!;
    const isWholeRow = pair.includes(undefined) && (fact.kind === 'added' || fact.kind === 'removed');
    return (isWholeRow ? [undefined] : pathsThatDiffer(...pair)).every((path) => {
      const textIn = (lines: readonly Line[]): string =>
        lines
          .flatMap((line) => (line.name !== name ? [] : path === undefined ? name : (line.fields.get(path) ?? [])))
          .sort()
          .join('\0');
      const [held, released, ended] = [atHold, atRelease, atEnd].map(textIn);
      const [usual, ...others] = new Set(serial.map(textIn));
      return others.length === 0 ? held === usual && released === ended : held === released || released === ended;
    });
  });
}
