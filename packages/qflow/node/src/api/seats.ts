import type { Member, SeatsView } from '@qflow/engine';
import { Hono } from 'hono';
import * as z from 'zod';
import { readChange, writeChange, writtenChange } from '../seats/written-change.ts';
import { checked } from './api-error.ts';
import { jsonBody } from './json-body.ts';
import type { OrderedRequests } from './ordered-requests.ts';
import { identityFields } from './request-identity.ts';

const index = z.int().min(0).max(15);
const approvalBody = z.strictObject({
  approval: z.strictObject({
    change: writtenChange.transform(readChange),
    seat: index,
    signature: z
      .string()
      .regex(/^[A-Za-z0-9_-]{85}[AQgw]$/, 'must be 64 bytes in base64url')
      .transform((text) => new Uint8Array(Buffer.from(text, 'base64url'))),
  }),
  ...identityFields,
});

const fromEpoch = z.strictObject({ from: z.coerce.number().int().min(0).default(0) });

/** Who sits among the validators, and what they approve: each by its own key, so that it does not matter who sends it. */
export function seats(view: SeatsView, closings: Member['closings'], { bodyBytes, carryOut }: OrderedRequests): Hono {
  const routes = new Hono();

  routes.get('/', (context) => {
    const { proposals, ...report } = view.report();
    const written = proposals.map((proposal) => ({ ...proposal, change: writeChange(proposal.change) }));
    return context.json({ ...report, proposals: written });
  });

  routes.get('/epochs', (context) => {
    const from = checked(fromEpoch, context.req.query());
    return context.json({ epochs: Buffer.from(closings(from.from)).toString('base64url') });
  });

  routes.post('/approvals', async (context) => {
    const { approval, ...identity } = checked(approvalBody, await jsonBody(context, bodyBytes));
    return carryOut(context, identity, { kind: 'approve', ...approval });
  });

  return routes;
}
