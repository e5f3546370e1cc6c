import type { HttpWrite } from '@qflow/core';
import type { Mirror } from '../state/mirror.ts';
import { type Exchange, exchangeOf, isRepetition, isUpdate } from './ids.ts';

const MAX_EXCHANGES = 1_000;
/** The latest writes to each service. */
const histories = new WeakMap<Mirror, (Exchange & { readonly shape: string })[]>();

/**
 * Enters a successful write to an HTTP service as a row, since no store shows it. Writes count once if they share an idempotency
 * key, get the same generated id back, or replace the same resource.
 */
export function recordHttpWrite(mirror: Mirror, shape: string, serial: number, write: HttpWrite): void {
  const { method, target, idempotencyKey, request, isOfStandIn } = write;
  // A second token of the application's own does no harm.
  if (isOfStandIn && /grant_type\W+client_credentials/.test(`${target} ${request}`)) return;
  const history = histories.get(mirror) ?? [];
  const exchange = exchangeOf(write, (id) => history.some(({ values }) => [...values.values()].includes(id)));
  histories.set(mirror, [...history.slice(-MAX_EXCHANGES), { shape, ...exchange }]);
  const replaces = method === 'PUT' || method === 'DELETE' || (isOfStandIn && isUpdate(write));
  const identity = replaces ? '' : (idempotencyKey ?? serial);
  if (
    identity === serial &&
    isRepetition(
      exchange,
      history.filter((one) => one.shape === shape),
    )
  )
    return;
  const key = `${target} ${identity}`;
  if (identity !== '' && mirror.rowsOf(shape).has(key)) return;
  mirror.set(shape, key, JSON.stringify({ target, body: request }));
}
