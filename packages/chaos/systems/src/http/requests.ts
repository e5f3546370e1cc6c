import * as z from 'zod';
import { termsSchema } from '../system/terms.ts';
import { chainSchema } from './chain.ts';
import { namedCommandsSchema } from './command-schema.ts';
import { operationsSchema } from './operations.ts';
import { outsideSchema } from './outside.ts';
import { applicationPromises, invariantSchema } from './promises.ts';
import { mistakesIn } from './request-rules.ts';
import { headersSchema, request, responseKeys, stepsSchema } from './request-schemas.ts';
import { holesOf, unknownIn } from './request-template.ts';
import { storeOperationKeys } from './store-operations.ts';
import { tlsSchema } from './tls.ts';
import { trafficSchema } from './traffic.ts';

/** A request without placeholders. */
export const asking = (example: string) =>
  request(example).superRefine((template, context) => {
    const message = unknownIn(holesOf(template), []);
    if (message !== null) context.addIssue({ code: 'custom', message });
  });

const names = (wanted: string) => z.array(z.string(wanted).min(1, wanted).max(256), wanted).max(256);

const text = z.string().min(1);

const atOnce = 'must be how many nodes may be lost at once';

/** The requests and promises of a description, however the system is hosted. */
export const requestsSchema = z.object({
  name: z
    .string()
    .regex(/^[\w.-]+$/, 'may hold only the letters a to z and A to Z, digits, ".", "_" and "-"')
    .default('own-system'),
  version: z.coerce.string().default('unknown'),
  /** Needed unless there are other operations, or `traffic`. */
  read: request('GET /{key}').optional(),
  /** Absent, and without `operations`: the system is only read. */
  write: request('PUT /{key} {value}').optional(),
  operations: operationsSchema.optional(),
  traffic: trafficSchema.optional(),
  commands: namedCommandsSchema.optional(),
  outside: outsideSchema.optional(),
  /** Consent that the run repeats real calls: all of them without `outside`, and else those that this machine cannot refuse. */
  allowOutsideCalls: z.boolean('must be true or false').optional(),
  /** Sent first, and again after a 401. Other requests take `{login.PATH}` from the last response. */
  login: stepsSchema('POST /session').optional(),
  /** Sent once for each deployment, after the login. */
  setup: stepsSchema('POST /shops').optional(),
  cas: request('POST /{key}?from={expected} {value}').optional(),
  ...storeOperationKeys,
  chain: chainSchema.optional(),
  ...responseKeys,
  /** Part of the response to a cas where another value is there, beside 409 and 412. */
  mismatch: z.union([text, z.strictObject({ without: text })], 'must be a text, or { without: TEXT }').optional(),
  /** For HTTPS. With it, nodes that the run starts are reached over HTTPS. */
  tls: tlsSchema.optional(),
  headers: headersSchema.default({}),
  /** Answered by a node that is ready. Absent: by any answer at all. */
  ready: asking('GET /health').optional(),
  /** Answered with the name or an address of the node that leads, or by that node alone. */
  leader: asking('GET /leader').optional(),

  /** How many faulty nodes it promises to survive. Absent: fewer than half, or with `byzantine` than a third. */
  tolerates: z.int(atOnce).min(0, atOnce).optional(),
  ...termsSchema.shape,
  promises: termsSchema.shape.promises.unwrap().extend(applicationPromises).optional(),
  invariant: invariantSchema.optional(),

  /** Services, tables and columns that `races` and `calls` do not compare. */
  ignore: names('must be a list of tables and columns, as in [visits, users.last_seen]').optional(),
  /** Names whose differences fail, whatever excuse they have. */
  compare: names('must be a list of tables, columns and calls, as in [activity_log, POST /mails]').optional(),
  /** Services and calls that only send a message, so that a repeated or lost one is a note. */
  messages: names('must be a list of services and calls, as in [mailer, POST /mails]').optional(),
  /** Endpoints and operations whose sender repeats a request, as that of a webhook does. */
  redelivered: names('must be a list of endpoints or operations, as in [POST /webhooks/*]').optional(),
  /** Calls to other services that take an earlier call back, as a refund does. */
  undoCalls: names('must be a list of calls, as in [POST /releases]').optional(),
  /** Top-level fields of such calls. Their receiver carries out only one call for each value. */
  idempotencyFields: names('must be a list of fields, as in [reference]').optional(),
  /** False: `calls` cuts the connections of a process instead of killing it. */
  restarts: z.boolean('must be true or false').optional(),
  /** True: production has only one process, so `races` trusts a lock in its memory. */
  singleProcess: z.boolean('must be true or false').optional(),
  /** Consent that `races` and `calls` read all data of these services, which the run has not started. */
  readState: names('must be a list of services, as in [db]').optional(),
});

export type Requests = z.output<typeof requestsSchema>;

/** The rules between the keys of `requestsSchema`, for `superRefine`. */
export function checkRequests(requests: Requests, context: z.RefinementCtx): void {
  // A key that failed to parse has no value to look into.
  if (context.issues.length > 0) return;
  for (const [key, message] of mistakesIn(requests))
    context.addIssue({ code: 'custom', path: key.split('.'), message });
}
