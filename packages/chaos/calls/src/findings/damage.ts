import { type Damage, joinedDamage } from '@qflow/core';
import { allPairsIn, brokenReadIn, shownByReads } from '../cases/violation.ts';
import { factOf, isStored, type LinePair, linesIn, pairsIn, pathsIn } from '../instruments/effects/compare.ts';
import { hasTime } from '../instruments/effects/generated.ts';
import { columnName } from '../instruments/effects/names.ts';
import { isSent } from '../instruments/effects/roles.ts';
import { isFailure, onlyWarns } from '../judge/levels.ts';
import { isOfData } from '../judge/signs/noise.ts';
import { isRace, type Occurrence } from './occurrence.ts';
import { atEach, type Piece, pieceOf, wordsOf } from './pieces.ts';
import { ruleOf } from './rules/catalogue.ts';
import { statesIn } from './traits.ts';
import { isDoubled, isOrphaned, lastWriter } from './wrong-rows.ts';

// Baseline files hold these words. They must not depend on the reads that were chosen, or on the rule that these have led to.

/** All damage that one case shows. */
export function damageOf(occurrence: Occurrence): readonly Damage[] {
  const { violation } = occurrence;
  if (violation.rule === 'unrepeated') return damageOf({ ...occurrence, violation: violation.failure });
  if (violation.rule === 'repaired-by-command')
    return damageOf({ ...occurrence, violation: violation.failure }).map((one) => ({ ...one, warning: true }));
  const trigger = triggerOf(occurrence);
  const stored = storedPieces(occurrence);
  const breaksRead = violation.effect !== undefined && stored.length > 0 && brokenReadIn(violation) !== undefined;
  const rule = ruleOf(violation);
  const isToldByData = breaksRead
    ? violation.rule === 'no-recovery' || isOfData(violation)
    : isOfData(violation) && stored.some(({ incidental }) => !incidental);
  const pieces = [
    ...stored,
    ...('lost' in violation ? violation.lost : []).flatMap(({ store, subject }) =>
      atEach(occurrence, { kind: 'lost write', service: store!.service, table: subject }),
    ),
    ...(breaksRead ? atEach(occurrence, { kind: 'broken read' }) : []),
    ...(isToldByData ? [] : (rule.damage?.(occurrence) ?? atEach(occurrence, pieceOf(occurrence)))),
    ...statesIn(occurrence).flatMap(([field, state]) =>
      atEach(occurrence, { kind: 'job state', columns: [field], state }),
    ),
  ];
  // With other reads this leftover is a warning, and its retry a finding of its own.
  const ofRetry =
    violation.rule === 'half-done' && violation.retry
      ? atEach(occurrence, { kind: wordsOf(violation.retry), incidental: true })
      : [];
  const mark = isLastingWarning(occurrence) && { warning: true as const };
  return joinedDamage([
    ...pieces.map((one) => ({ ...one, trigger, ...mark })),
    ...(violation.rule === 'stuck-retry' && violation.leftover
      ? damageOf({ ...occurrence, violation: violation.leftover })
      : []),
    ...ofRetry.map((one): Damage => ({ ...one, trigger: 'retry', ...mark })),
  ]);
}

function triggerOf(occurrence: Occurrence): Damage['trigger'] {
  const { rule, when, effect } = occurrence.violation;
  if (isRace(occurrence) || ['racing-starts', 'overlapping-jobs', 'foreign-read', 'unsorted-locks'].includes(rule))
    return 'race';
  if (rule === 'early-job' || rule === 'stale-replica') return 'race';
  if (when === 'retried' || rule === 'stuck-retry' || rule === 'blocked-retry') return 'retry';
  if (occurrence.point === undefined && occurrence.requests !== undefined) return 'retry';
  return effect?.after === 'success' ? 'acknowledged fault' : 'fault';
}

/** Most small differences become failures once a read shows them. */
const isLastingWarning = ({ violation }: Occurrence): boolean =>
  violation.rule === 'minor-difference'
    ? ['retry', 'gap', 'each-process'].includes(violation.excuse)
    : !isFailure(violation);

/** A failed request is compared both with the whole request and with none, excused differences included. */
function storedPieces(occurrence: Occurrence): readonly Piece[] {
  const { violation } = occurrence;
  const { rule, effect, mismatch = effect?.differences } = violation;
  if (mismatch === undefined || (effect === undefined && !isOfData(violation) && rule !== 'overlapping-jobs'))
    return [];
  const left = effect?.left === undefined ? [] : allPairsIn(effect.left).filter(isStored);
  if (effect?.left !== undefined && left.length === 0) return [];
  const differences = (effect === undefined ? pairsIn(mismatch) : allPairsIn(effect.differences)).filter(isStored);
  const own = new Set([
    ...linesIn(mismatch),
    ...('left' in violation ? violation.left : []),
    ...shownByReads(violation).flat(),
  ]);
  const kinds = [
    ...left.map((pair) => ({ pair, kind: 'partial write' })),
    ...differences.map((pair) => ({ pair, kind: kindOf(pair, occurrence) })),
  ];

  const pieces = kinds.flatMap(({ pair, kind }) => {
    const fact = factOf(pair);
    // Numbers and equal fields follow from the other damage of their table.
    const isCause = (other: LinePair): boolean =>
      factOf(other).subject === fact.subject &&
      (fact.kind === 'shared' ? factOf(other).kind !== 'shared' : isWholeRow(other));
    const follows = fact.kind !== 'changed' && !isWholeRow(pair) && differences.some(isCause);
    if (follows && fact.kind === 'shared') return [];
    const decides = !follows && pair.some((line) => line && own.has(line));
    const isTime = (path: string): boolean => pair.some((line) => hasTime(line?.fact.fields.get(path)?.join() ?? ''));
    return (isWholeRow(pair) ? [''] : pathsIn(pair)).map((path) => ({
      fact,
      kind,
      decides,
      column: columnName(path),
      isTime: isTime(path),
    }));
  });
  // Whether a time differs is often chance.
  const hasMoreThanTimes = pieces.some(({ decides, isTime }) => decides && !isTime);
  return pieces.flatMap(({ fact, kind, column, decides, isTime }) => {
    const piece: Piece = {
      kind,
      service: fact.store!.service,
      table: fact.subject,
      ...(column !== '' && { columns: [column] }),
      ...((!decides || (isTime && hasMoreThanTimes)) && { incidental: true }),
      // A request that lacks only its last line of a log has written all its data. That covers no half of it.
      ...(!decides && kind === 'partial write' && onlyWarns(violation) && { warning: true }),
    };
    // The request that writes last has gone by an old read. Its partner may be sound.
    const endpoint =
      isRace(occurrence) &&
      (kind === 'wrong column' || kind === 'duplicate row') &&
      lastWriter(occurrence, [{ table: fact.subject }]);
    return endpoint ? { endpoint, ...piece } : atEach(occurrence, piece);
  });
}

const isWholeRow = (pair: LinePair): boolean =>
  pair.includes(undefined) && ['added', 'removed'].includes(factOf(pair).kind);

function kindOf(pair: LinePair, occurrence: Occurrence): string {
  const fact = factOf(pair);
  const [, found] = pair;
  if (!isWholeRow(pair))
    return isRace(occurrence) || pathsIn(pair).some((path) => found?.fields.has(path))
      ? 'wrong column'
      : 'missing change';
  if (isSent(fact)) return found === undefined ? 'missing call' : 'extra call';
  if ((fact.kind === 'added') !== (found !== undefined)) return 'missing row';
  const rows = [{ kind: 'extra', table: fact.subject, columns: [] }] as const;
  if (!isRace(occurrence)) return 'extra row';
  return isDoubled(occurrence, rows) ? 'duplicate row' : isOrphaned(occurrence, rows) ? 'orphaned row' : 'extra row';
}
