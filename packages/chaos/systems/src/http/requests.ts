import * as z from 'zod';
import { termsSchema } from '../system/terms.ts';
import { applicationPromises, invariantSchema } from './promises.ts';
import { mistakesIn, unknownIn } from './request-rules.ts';
import { holesOf, requestTemplate } from './request-template.ts';
import { either, readBy } from './schema-parts.ts';
import { tlsSchema } from './tls.ts';

const request = (example: string) =>
  readBy((text) => requestTemplate(text, example), `must be a request such as "${example}"`);

/** A request without placeholders. */
export const asking = (example: string) =>
  request(example).superRefine((template, context) => {
    const message = unknownIn(holesOf(template), []);
    if (message !== null) context.addIssue({ code: 'custom', message });
  });

const headerName = z.string().regex(/^[\w!#$%&'*+.^`|~-]+$/);
const headerValue = z.string().regex(/^[\t -~\x80-\xff]*$/, 'must be one line of Latin-1 text');

const refusalWanted = 'must be a status from 400 to 499, or a list of them, as in [409]; a 5xx is an outage';
const refusal = z.int(refusalWanted).min(400, refusalWanted).max(499, refusalWanted);

const atOnce = 'must be how many nodes may be lost at once';

/** The requests and promises of a description, however the system is hosted. */
export const requestsSchema = z.object({
  name: z
    .string()
    .regex(/^[\w.-]+$/, 'may hold only the letters a to z and A to Z, digits, ".", "_" and "-"')
    .default('own-system'),
  version: z.coerce.string().default('unknown'),
  read: request('GET /{key}'),
  /** Absent: the system is only read. */
  write: request('PUT /{key} {value}').optional(),
  /** Sent first, and again after a 401. Other requests take `{login.PATH}` and cookies from its response. */
  login: asking('POST /session').optional(),
  cas: request('POST /{key}?from={expected} {value}').optional(),
  /** What stands in the answer to a read where there is nothing, beside 404. */
  nothing: z.string().min(1).optional(),
  /** The path of the field that holds the stored value in the response to a read. Absent: any place. */
  valueAt: z.string('must be the path of a field, such as hits or data.text').min(1).optional(),
  /** Statuses of a write that are a correct "no": it did not happen, and counts as served. */
  refused: either(
    Array.isArray,
    z.array(refusal),
    refusal.transform((one) => [one]),
  ).optional(),
  /** Part of the response to a cas where another value is there, beside 409 and 412. */
  mismatch: z.string().min(1).optional(),
  /** For HTTPS. With it, nodes that the run starts are reached over HTTPS. */
  tls: tlsSchema.optional(),
  headers: z
    .record(headerName, headerValue, 'must be names with values, as in { authorization: Bearer test }')
    .default({}),
  /** Answered by a node that is ready. Absent: by any answer at all. */
  ready: asking('GET /health').optional(),
  /** Answered with the name or an address of the node that leads, or by that node alone. */
  leader: asking('GET /leader').optional(),

  /** How many faulty nodes it promises to survive. Absent: fewer than half. */
  tolerates: z.int(atOnce).min(0, atOnce).optional(),
  ...termsSchema.shape,
  promises: termsSchema.shape.promises.unwrap().extend(applicationPromises).optional(),
  invariant: invariantSchema.optional(),
});

export type Requests = z.output<typeof requestsSchema>;

/** The rules between the keys of `requestsSchema`, for `superRefine`. */
export function checkRequests(requests: Requests, context: z.RefinementCtx): void {
  for (const [key, message] of mistakesIn(requests))
    context.addIssue({ code: 'custom', path: key.split('.'), message });
}
