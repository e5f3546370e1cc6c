import * as z from 'zod';
import { requestTemplate, type Step } from './request-template.ts';
import { either, readBy } from './schema-parts.ts';

export const request = (example: string) =>
  readBy((text) => requestTemplate(text, example), `must be a request such as "${example}"`);

const headerName = z.string().regex(/^[\w!#$%&'*+.^`|~-]+$/);
const headerValue = z.string().regex(/^[\t -~\x80-\xff]*$/, 'must be one line of Latin-1 text');

export const headersSchema = z.record(
  headerName,
  headerValue,
  'must be names with values, as in { authorization: Bearer test }',
);

const oneOrList = <Entry, Written>(entry: z.ZodType<Entry, Written>) =>
  either(
    Array.isArray,
    z.array(entry),
    entry.transform((one) => [one]),
  ).optional();

const statusFrom = (least: number, wanted: string) => z.int(wanted).min(least, wanted).max(499, wanted);

const ofRefusal =
  'must be a status from 400 to 499, a text of the body, or a list of them, as in [409, STALE]; a 5xx is an outage';
const refusal = either(
  (said) => typeof said === 'string',
  z
    .string()
    .max(256, ofRefusal)
    .transform((text) => (/^4\d\d$/.test(text) ? Number(text) : text))
    // "503" and "4xx" are meant as statuses, and would never match as texts.
    .refine((one) => typeof one === 'number' || !/^(\dxx|[\d\s,-])*$/i.test(one), ofRefusal),
  statusFrom(400, ofRefusal),
);

/** The keys that say how to read the responses of an operation. The target's hold for each operation without its own. */
export const responseKeys = {
  /** Part of the response to a read where there is nothing, beside 404. */
  nothing: z.string().min(1).optional(),
  /** The path of the field that holds the stored value in the response to a read. Absent: any place. */
  valueAt: z.string('must be the path of a field, such as hits or data.text').min(1).optional(),
  /** Statuses that acknowledge a write, beside 2xx. */
  acknowledged: oneOrList(
    statusFrom(200, 'must be a status from 200 to 499, or a list of them, as in [302]; a 5xx is an outage'),
  ),
  /** Statuses and texts of a response to a write that are a correct "no": it did not happen, and counts as served. */
  refused: oneOrList(refusal),
  /** Clients repeat the write until it is acknowledged, and sometimes once more. */
  retried: z.boolean('must be true or false').optional(),
  /** False: the write truly stores nothing, so `races` and `calls` expect no lasting change. */
  stores: z.boolean('must be true or false').optional(),
};

const MOST_STEPS = 64;

/** One request or a list. A step is a line, or `{ send, as, headers }`. */
export function stepsSchema(example: string) {
  const step = either(
    (said) => typeof said === 'object' && said !== null,
    z
      .strictObject({
        send: request(example),
        as: z.string('must be a name').optional(),
        headers: headersSchema.optional(),
        refused: responseKeys.refused,
      })
      .transform(({ send, headers, ...others }): Step => ({ send: { ...send, headers }, ...others })),
    request(example).transform((send): Step => ({ send })),
  );
  return either(
    Array.isArray,
    z.array(step).max(MOST_STEPS),
    step.transform((one) => [one]),
  );
}
