import { type Call, isSame } from './call.ts';

// Savepoints are housekeeping, so no trace lists them, and no race holds a request there. The next call on their connection carries them:
// in `insert a; savepoint; update b; release; commit`, the update has the savepoint before it, and the commit has the release.

/** Shapes have no names of savepoints. */
const ofSavepoint = /^(savepoint|release|rollback( work| transaction)? to)(;|$)/;

export const isOfSavepoint = ({ kind, shape }: Call): boolean => kind === 'housekeeping' && ofSavepoint.test(shape);

export const rollsBackToSavepoint = (call: Call): boolean => isOfSavepoint(call) && call.shape.startsWith('rollback');

/** Follows the savepoints of one trace. */
export class Savepoints {
  readonly #byConnection = new Map<number, readonly Call[]>();

  /** Takes each call that has ended, and returns it with the savepoints before it. */
  follow(call: Call): Call {
    const savepointsBefore = this.#byConnection.get(call.connection);
    if (isOfSavepoint(call)) this.#byConnection.set(call.connection, [...(savepointsBefore ?? []), call]);
    if (call.kind === 'housekeeping' || savepointsBefore === undefined) return call;
    this.#byConnection.delete(call.connection);
    return { ...call, savepointsBefore };
  }
}

/** The calls with those of their savepoints between them. */
export const withSavepoints = (calls: readonly Call[]): readonly Call[] =>
  calls.flatMap((call) => [...(call.savepointsBefore ?? []), call]);

/**
 * For each savepoint around a call, the calls from that savepoint to its end. The innermost comes first.
 * Django releases a savepoint after it has rolled back to it, and SQLAlchemy does not. So such a pair ends only one.
 */
export function blocksAround(point: Call, calls: readonly Call[]): readonly (readonly Call[])[] {
  const all = withSavepoints(calls);
  const connection = all.find((call) => isSame(call, point))?.connection;
  const own = all.filter((call) => call.connection === connection);
  const blocks: (readonly Call[])[] = [];
  const starts: number[] = [];
  for (const [place, call] of own.entries()) {
    const end = (start: number) => blocks.push(own.slice(start, place + 1));
    const endsBlock =
      call.shape === 'release' ? !rollsBackToSavepoint(own[place - 1] ?? call) : rollsBackToSavepoint(call);
    if (call.shape === 'savepoint') starts.push(place);
    else if (endsBlock) starts.splice(-1).forEach(end);
    else if (!call.isInTransaction) starts.splice(0).toReversed().forEach(end);
  }
  return blocks.filter((block) => block.some((call) => isSame(call, point)));
}
