import type { Violation } from '../../cases/violation.ts';
import { linesIn, storedIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { noiseIn } from '../../instruments/effects/noise.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import { type Call, countOf, isSame } from '../../instruments/trace/call.ts';
import { blocksAround, rollsBackToSavepoint } from '../../instruments/trace/savepoints.ts';
import type { Judging } from '../judging.ts';

/**
 * Whether an acknowledged request lacks only the writes which it has rolled back to a savepoint.
 *
 * A request inserts a reply, and closes older drafts inside a savepoint. If that update fails, the code rolls back to the savepoint and
 * commits the reply. So the update is optional by design. The request still fails if it skips a write outside the savepoint, if its commit
 * stores nothing, or if the savepoint held all its data: then its success is a lie.
 */
export function lacksOnlyOptionalWrites(violation: Violation, record: Judging<'success'>): boolean {
  const { runs, point, trace = [], declared } = record;
  if (violation.rule !== 'incomplete' || point === undefined) return false;
  const { mismatch } = violation;
  const undone = writesUndoneAt(point, runs.calls, trace);
  const isOptional = (line: Line): boolean =>
    undone.some((call) => isWrittenBy(line.fact, call)) && !declared.isInsistedOn(line);
  const isKeptData = (line: Line): boolean =>
    !mismatch.missing.some(({ text }) => text === line.text) &&
    !line.isSession &&
    noiseIn([line, undefined]) === undefined;
  return undone.length > 0 && storedIn(linesIn(mismatch)).every(isOptional) && storedIn(runs.whole).some(isKeptData);
}

/**
 * The writes of a run without a fault that the code has given up with a savepoint. None, unless it has committed all its other writes.
 * Each level of savepoints that an error passes sends a rollback of its own.
 */
export function writesUndoneAt(point: Call, calls: readonly Call[], trace: readonly Call[]): readonly Call[] {
  const failed = trace.find((call) => isSame(call, point) && call.outcome === 'error');
  if (failed === undefined) return [];
  const later = trace.slice(trace.indexOf(failed) + 1).filter(({ connection }) => connection === failed.connection);
  const between = later[0]?.savepointsBefore?.filter(({ id }) => id > failed.id) ?? [];
  const levels = between.filter((call) => rollsBackToSavepoint(call) && call.outcome === 'ok').length;
  const end = later.find(({ isInTransaction }) => !isInTransaction);
  const block = blocksAround(point, calls).slice(0, levels).at(-1);
  if (block === undefined || end?.kind !== 'commit' || end.outcome !== 'ok') return [];

  const changesRows = ({ kind, isEmpty, outcome }: Call): boolean => kind === 'write' && !isEmpty && outcome === 'ok';
  const others = calls.filter((call) => changesRows(call) && !block.includes(call));
  const made = trace.filter(changesRows);
  return others.every((call) => countOf(call, made) >= countOf(call, others)) ? block.filter(changesRows) : [];
}
