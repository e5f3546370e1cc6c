import type { Call } from '../instruments/trace/call.ts';

/** The calls of one connection to PostgreSQL. A shape that ends with ` (empty)` has found nothing. */
export function sqlCalls(...lines: readonly string[]): readonly Call[] {
  let isInTransaction = false;
  return lines.map((line, place) => {
    const shape = line.replace(/ \(empty\)$/, '');
    const kind = /^(begin|commit)$/.exec(shape)?.[0] ?? (shape.startsWith('select') ? 'read' : 'write');
    const touches = /(?:from|into|update) (\w+)/.exec(shape)?.slice(1) ?? [];
    isInTransaction = kind === 'begin' || (isInTransaction && kind !== 'commit');
    return {
      ...{ protocol: 'postgres', caller: 'server', dependency: 'db', connection: 1, outcome: 'ok', isOfJob: false },
      ...{ shape, kind, touches, isInTransaction, isEmpty: shape !== line },
      writes: kind === 'write' ? touches : [],
      occurrence: lines.slice(0, place + 1).filter((one) => one === line).length,
    } as Call;
  });
}
