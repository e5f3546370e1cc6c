import { lockBounds } from '@qflow/engine';
import { Hono } from 'hono';
import * as z from 'zod';
import { checked } from './api-error.ts';
import { jsonBody } from './json-body.ts';
import type { OrderedRequests } from './ordered-requests.ts';
import { guardFields } from './register-fields.ts';
import { identityFields } from './request-identity.ts';

const count = z.int().min(0);
const acquireBody = z.strictObject({
  lock: guardFields.lock,
  holder: identityFields.client.unwrap(),
  leaseMs: count.max(lockBounds.leaseMs),
  seen: z.strictObject({ token: count, renewals: count }).nullable().default(null),
  ...identityFields,
});
const heldBody = z.strictObject({ ...guardFields, ...identityFields });

/** Locks with leases: each holder gets a token, which proves to the ledger that its writes are those of the present holder. */
export function locks({ bodyBytes, carryOut }: OrderedRequests): Hono {
  const routes = new Hono();

  routes.post('/acquire', async (context) => {
    const { lock, holder, leaseMs, seen, ...identity } = checked(acquireBody, await jsonBody(context, bodyBytes));
    return carryOut(context, identity, { kind: 'acquire-lock', lock, holder, leaseMs, seen });
  });

  for (const action of ['renew', 'release'] as const) {
    routes.post(`/${action}`, async (context) => {
      const { lock, token, ...identity } = checked(heldBody, await jsonBody(context, bodyBytes));
      return carryOut(context, identity, { kind: `${action}-lock`, lock, token });
    });
  }

  return routes;
}
