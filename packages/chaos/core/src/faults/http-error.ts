import { httpErrorFields } from '../cluster/link-rule.ts';
import { callFault } from './call-fault.ts';
import type { Fault } from './fault.ts';
import { type FaultOptions, faultDataSchema } from './fault-options.ts';

export const httpErrorSchema = faultDataSchema('http-error', httpErrorFields);

export interface HttpErrorOptions extends FaultOptions {
  /** Default: 500. */
  readonly status?: number | undefined;
  /** Default: 1 with status 429, and otherwise no `Retry-After` header. */
  readonly retryAfterSeconds?: number | undefined;
}

/** Responds with an error status in place of an HTTP dependency, which never gets the request. */
export function httpError(options: HttpErrorOptions): Fault {
  const { kind, nodes, status, ...given } = httpErrorSchema.parse({ kind: 'http-error', ...options });
  const retryAfterSeconds = given.retryAfterSeconds ?? (status === 429 ? 1 : undefined);
  const response = { status, ...(retryAfterSeconds === undefined ? {} : { retryAfterSeconds }) };
  return callFault({
    data: { kind, nodes, ...response },
    rule: { kind, ...response },
    wording: `HTTP ${status} injected`,
    action: `respond with HTTP ${status} in place of`,
    shows: (probe) => probe.status === status && !probe.reachedServer,
  });
}
