import * as z from 'zod';
import { type RequestTemplate, requestTemplate } from './request-template.ts';
import { either, readBy } from './schema-parts.ts';
import { wordsOf } from './words.ts';

const askExample = 'GET {search}/hits?q={value}';

/** A request to the server, or to the service that its path begins with. */
function askOf(text: string): RequestTemplate & { readonly service: string | undefined } {
  const [, method, service, rest = ''] = /^\s*(\S+)\s+\{([a-z][a-z0-9-]*)\}\/?(.*)$/s.exec(text) ?? [];
  return { ...requestTemplate(service === undefined ? text : `${method} /${rest}`, askExample), service };
}

const commandWanted = 'must be a command that exits with 0 when the data is right';

export const invariantSchema = either(Array.isArray, z.array(z.string()), readBy(wordsOf, commandWanted)).refine(
  (words) => words.length > 0,
  commandWanted,
);

const fieldsWanted = 'must be fields of the read with their final values, as in { state: indexed }';
const endsWanted = 'must have at least one end, as in [{ state: done }, { state: failed }]';
const requestsWanted = 'must be [read], [write] or [read, write]';

const endSchema = z
  .record(z.string().min(1), z.unknown(), fieldsWanted)
  .refine((fields) => Object.keys(fields).length > 0, fieldsWanted);

/** The promises that an application may add to those of any system. */
export const applicationPromises = {
  becomes: either(Array.isArray, z.array(endSchema).min(1, endsWanted), endSchema).optional(),
  once: z
    .strictObject({
      ask: readBy(askOf, `must be a request such as "${askExample}"`).optional(),
      count: z.string('must be the path of a list or a number in the response, or "." for all of it').default('.'),
    })
    .optional(),
  without: z
    .record(
      z.string(),
      z.array(z.enum(['read', 'write'], requestsWanted), requestsWanted).min(1, requestsWanted),
      'must be services with the requests that do not need them, as in { cache: [read, write] }',
    )
    .optional(),
  invariant: invariantSchema.optional(),
  honestErrors: z.boolean('must be true or false').optional(),
};
