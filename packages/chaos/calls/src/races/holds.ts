import { findsNoMore, hasData, type Point } from '../trace/point.ts';

/**
 * How much a hold after this call can show: the lower, the more. Null: the other request finds the same as at another hold.
 * A hold matters after a call that publishes a change, or that touches what the other request writes. Inside a transaction two holds
 * stand for each table: after its last read before the first write, and after that write.
 * @param written the tables and keys that the other request writes
 */
export function rankOfHold(point: Point, calls: readonly Point[], written: ReadonlySet<string>): number | null {
  if (!hasData(point) || findsNoMore(point)) return null;
  const own = calls.filter(({ connection }) => connection === point.connection);
  const place = own.indexOf(point);
  const earlier = own.slice(own.findLastIndex((one, at) => at < place && !one.isInTransaction) + 1, place);
  const tells = (table: string): boolean => {
    if (!point.isInTransaction) return true;
    if (earlier.some(({ writes }) => writes.includes(table))) return false;
    const next = own.slice(place + 1).find((one) => !one.isInTransaction || one.touches.includes(table));
    return point.writes.includes(table) || next?.isInTransaction !== true || next.writes.includes(table);
  };
  const later = calls.slice(calls.indexOf(point) + 1);
  const isBeforeWrite = point.kind === 'read' && later.some(({ isDurable }) => isDurable);
  if (point.touches.some((table) => written.has(table) && tells(table))) return isBeforeWrite ? 0 : 1;
  if (point.isDurable || point.mayWrite) return 1;
  // Views, functions and the memory of the process hide the data that a call depends on.
  const data = calls.filter(hasData);
  const firstWrite = data.findIndex(({ kind }) => kind !== 'read');
  return [data[0], data[firstWrite - 1], data.at(-1)].includes(point) ? 2 : null;
}

/** A single statement is also held before its implicit commit, where the other request writes a table that it touches. */
export function holdsAt(point: Point, calls: readonly Point[], written: ReadonlySet<string>) {
  const after = { action: 'hold', rank: rankOfHold(point, calls, written) } as const;
  const isContested =
    point.canHoldCommit && point.isDurable && !point.isPoll && point.touches.some((table) => written.has(table));
  // A plain update locks every row that it has judged, so the other request only waits.
  const isPlain =
    point.touches.length === 1 && /^(update|delete) /.test(point.shape) && !/\b(select|join)\b/.test(point.shape);
  return isContested ? [after, { action: 'hold-commit', rank: isPlain ? null : 1 } as const] : [after];
}
