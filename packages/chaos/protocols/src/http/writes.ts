import type { HttpWrite } from '@qflow/core';
import type { Mirror } from '../state/mirror.ts';
import { type Exchange, exchangeOf, isRepetition, isUpdate } from './ids.ts';
import { isIdempotencyField, keyAmong, topLevelFieldsOf } from './keys.ts';
import { isUndo, namesResultOf } from './undo.ts';

const MAX_EXCHANGES = 1_000;

/** With the table and the key of its row. */
type Entry = Exchange & { readonly shape: string; readonly key: string };

/** The facts about other services that only the user knows. */
interface Declared {
  /** The shapes of the writes that take back an earlier write whose id they name. */
  readonly undoCalls?: readonly string[] | undefined;
  /** A receiver carries out only one write for each value of such a field. */
  readonly idempotencyFields?: readonly string[] | undefined;
}

/** The latest writes to each service. */
const histories = new WeakMap<Mirror, Entry[]>();

/**
 * Enters a successful write to an HTTP service as a row, since no store shows it. Writes count once if they share an idempotency
 * key, get the same generated id back, or replace the same resource.
 */
export function recordHttpWrite(
  mirror: Mirror,
  shape: string,
  serial: number,
  write: HttpWrite,
  declared: Declared = {},
): void {
  const { method, target, request, isOfStandIn } = write;
  // A second token of the application's own does no harm.
  if (isOfStandIn && /grant_type\W+client_credentials/.test(`${target} ${request}`)) return;
  const history = histories.get(mirror) ?? [];
  const exchange = exchangeOf(write, (id) => history.some(({ values }) => [...values.values()].includes(id)));
  const replaces = method === 'PUT' || method === 'DELETE' || (isOfStandIn && isUpdate(write));
  const identity = replaces ? '' : (keyOf(write, declared) ?? serial);
  const key = `${target} ${identity}`;
  histories.set(mirror, [...history.slice(-MAX_EXCHANGES), { shape, key, ...exchange }]);
  if (
    identity === serial &&
    isRepetition(
      exchange,
      history.filter((one) => one.shape === shape),
    )
  )
    return;
  if (identity !== '' && mirror.rowsOf(shape).has(key)) return;
  mirror.set(shape, key, JSON.stringify({ target, body: request }));
  if (declared.undoCalls?.includes(shape) || isUndo(write)) markUndone(mirror, history, shape, write);
}

/** The stand-in honours a key in a field. Another service shows that by the id that it gives back. */
function keyOf(write: HttpWrite, { idempotencyFields = [] }: Declared): string | undefined {
  const fields = topLevelFieldsOf(write);
  // A declared field comes first, since an SDK may put a new key into the header of each call.
  return (
    keyAmong(fields, (name) => idempotencyFields.includes(name)) ??
    (write.idempotencyKey || (write.isOfStandIn ? keyAmong(fields, isIdempotencyField) : undefined))
  );
}

/** A repeat with the same key gets the undone result back, so the row keeps its mark. */
function markUndone(mirror: Mirror, history: readonly Entry[], undoneBy: string, undo: HttpWrite): void {
  const undone = history.findLast(
    (one) =>
      one.shape !== undoneBy &&
      hostOf(one.shape) === hostOf(undoneBy) &&
      mirror.rowsOf(one.shape).has(one.key) &&
      namesResultOf(undo, one),
  );
  if (undone === undefined) return;
  const { shape, key } = undone;
  const row = mirror.rowsOf(shape).get(key);
  // A mirror takes the traits of a row only with a change.
  mirror.set(shape, key, undefined);
  mirror.set(shape, key, row, { undoneBy });
}

/** All providers share the stand-in, so its shapes begin with their host. */
const hostOf = (shape: string): string | undefined => / ([^/]*)/.exec(shape)?.[1];
