import {
  factOf,
  isStored,
  type LinePair,
  lineOf,
  type Mismatch,
  mismatchOf,
  pairsIn,
  pathsIn,
  storedIn,
} from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import type { MidJob } from '../record.ts';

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
  return pairsIn({ missing: storedIn(missing), extra: storedIn(extra) })
    .flatMap(partsOf)
    .every((textIn) => {
      const held = textIn(atHold);
      const released = textIn(atRelease);
      const ended = textIn(atEnd);
      const [usual, ...others] = new Set(serial.map(textIn));
      return others.length === 0 ? held === usual && released === ended : held === released || released === ended;
    });
}

/** The rows in which a request has left the value that it leaves after the job, and the job has then put its own. */
export function overwrittenIn(
  mismatch: Mismatch,
  { atHold, atRelease }: MidJob,
  ends: Readonly<Record<'race' | 'serial' | 'jobAlone', readonly Line[]>>,
): Mismatch {
  const isOverwritten = (pair: LinePair): boolean =>
    partsOf(pair).some((textIn) => {
      const held = textIn(atHold);
      const released = textIn(atRelease);
      const ended = textIn(ends.race);
      const serial = textIn(ends.serial);
      const jobAlone = textIn(ends.jobAlone);
      return held !== released && released === serial && ended !== serial && ended === jobAlone;
    });
  return mismatchOf(
    pairsIn(mismatch).filter((pair) => isStored(pair) && factOf(pair).kind !== 'shared' && isOverwritten(pair)),
  );
}

/** For each field that differs, or for the whole row: the function that gives its text in an effect. */
function partsOf(pair: LinePair) {
  const { name, fact } = lineOf(pair);
  const isWholeRow = pair.includes(undefined) && (fact.kind === 'added' || fact.kind === 'removed');
  return (isWholeRow ? [undefined] : pathsIn(pair)).map(
    (path) =>
      (lines: readonly Line[]): string =>
        lines
          .flatMap((line) => (line.name !== name ? [] : path === undefined ? name : (line.fields.get(path) ?? [])))
          .sort()
          .join('\0'),
  );
}
