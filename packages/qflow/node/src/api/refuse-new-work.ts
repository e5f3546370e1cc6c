import type { MiddlewareHandler } from 'hono';
import type { Pressure, Scarcity } from '../pressure/pressure.ts';
import { ApiError } from './api-error.ts';

/** Turns away whoever wants something done while the node has too little left for it, before it has read what that is. */
export function refuseNewWork({ scarcity }: Pick<Pressure, 'scarcity'>): MiddlewareHandler {
  return async (_, next) => {
    throwIfOverloaded(scarcity());
    await next();
  };
}

/** @throws ApiError */
export function throwIfOverloaded(found: Scarcity | null): void {
  if (found?.level === 'overloaded') {
    const { resource, share } = found;
    const advice = resource === 'disk' ? 'unpin files, or enlarge the disk' : 'ask another one';
    const message = `the node has taken ${Math.round(share * 100)} % of the ${resource} that it can have: ${advice}`;
    throw new ApiError(503, 'overloaded', message, { resource });
  }
}
