import type { HttpWrite } from '@qflow/core';
import type { Mirror } from '../state/mirror.ts';

const idIn = (response: string): string | undefined =>
  /"(?:\w*_)?(?:id|uuid|\w+Id)"\s*:\s*("[^"]*"|\d+)/.exec(response)?.[1];

/**
 * Enters a successful write to an HTTP service as a row, since no store shows it. Writes count once if they share an idempotency
 * key, get the same id back, or replace the same resource.
 */
export function recordHttpWrite(mirror: Mirror, shape: string, serial: number, write: HttpWrite): void {
  const { method, target, idempotencyKey, request, response } = write;
  const id = idIn(response);
  const identity =
    method === 'PUT' || method === 'DELETE' ? '' : (idempotencyKey ?? (id === undefined ? serial : `${id} ${request}`));
  const key = `${target} ${identity}`;
  if (identity !== '' && mirror.rowsOf(shape).has(key)) return;
  mirror.set(shape, key, JSON.stringify({ target, body: request, returnsId: id !== undefined }));
}
