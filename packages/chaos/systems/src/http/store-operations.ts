import * as z from 'zod';
import { headersSchema, request } from './request-schemas.ts';
import { allHolesOf, type RequestTemplate, type Step } from './request-template.ts';
import { either } from './schema-parts.ts';

const MOST_STEPS = 8;
const BOUNDARY = 'qflow-chaos-boundary';

const name = z.string('must be a name').regex(/^[A-Za-z][\w-]{0,63}$/, 'must be a name, such as session');
const path = (example: string) => z.string(`must be the path of a field, such as ${example}`).min(1).optional();
const isJson = (text: string): boolean => /^\s*[[{"]/.test(text);

/** A piece of JSON. As the body of a step, its placeholders are found and filled like any others. */
function fragment(example: string) {
  const wanted = `must be a piece of JSON in quotes, such as '${example}'`;
  return z
    .string(wanted)
    .refine(isJson, wanted)
    .transform((body): readonly Step[] => [{ send: { method: '', path: '', body } }]);
}

export const isFragment = ([first]: readonly Step[]): boolean => first?.send.method === '';

/** The request with `{value}` as the one file of a form. */
const uploading = (template: RequestTemplate, field: string): RequestTemplate => ({
  ...template,
  body: `--${BOUNDARY}\r\nContent-Disposition: form-data; name="${field}"; filename="value"\r\n\r\n{value}\r\n--${BOUNDARY}--\r\n`,
  headers: { ...template.headers, 'content-type': `multipart/form-data; boundary=${BOUNDARY}` },
});

/** One request, or several in turn. A later one takes the fields of an earlier response by its name `as`. */
function steps(example: string) {
  const step = either(
    (said) => typeof said === 'object' && said !== null,
    z
      .strictObject({
        send: request(example),
        as: name.optional(),
        headers: headersSchema.optional(),
        upload: name.optional(),
      })
      .transform(({ send, as, headers, upload }): Step => {
        const template = { ...send, headers };
        return { as, send: upload === undefined ? template : uploading(template, upload) };
      }),
    request(example).transform((send): Step => ({ send })),
  );
  return either(
    Array.isArray,
    z.array(step).min(1).max(MOST_STEPS),
    step.transform((one) => [one]),
  );
}

const group = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.strictObject(shape, `must have the keys ${Object.keys(shape).join(', ')}`).optional();

/** The keys of a description that add operations to those on registers. */
export const storeOperationKeys = {
  lock: group({
    acquire: steps('PUT /locks/{key}?holder={value}&ttl={lease.ms}'),
    release: steps('DELETE /locks/{key}?holder={value}'),
    tokenAt: path('token'),
  }),
  transaction: group({
    begin: steps('POST /transactions').optional(),
    read: steps('GET /{key}').optional(),
    write: either(
      (said) => typeof said === 'string' && isJson(said),
      fragment('{"key": {key}, "value": {value}}'),
      steps('PUT /transactions/{begin.id}/{key} {value}'),
    ),
    unchanged: fragment('{"key": {key}, "version": {read.version}}').optional(),
    absent: fragment('{"key": {key}, "version": 0}').optional(),
    commit: request('POST /batch {"if": [{conditions}], "then": [{writes}]}'),
    rollback: steps('DELETE /transactions/{begin.id}').optional(),
  }),
  queue: group({
    enqueue: steps('POST /queues/{key} {value}'),
    dequeue: steps('POST /queues/{key}/take').optional(),
    messages: steps('GET /queues/{key}').optional(),
  }),
  counter: group({
    increment: steps('POST /counters/{key}?by={value}'),
    count: steps('GET /counters/{key}'),
    countAt: path('count'),
  }),
  ids: group({ generate: steps('POST /ids/{key}'), idAt: path('id') }),
  events: group({
    publish: steps('POST /events {value}'),
    deliveries: steps('GET /events'),
    clockAt: path('time'),
  }),
  document: group({
    insert: steps('POST /documents/{key}/entries {value}'),
    entries: steps('GET /documents/{key}/entries'),
    rename: steps('PUT /documents/{key}/title {value}'),
    title: steps('GET /documents/{key}/title'),
  }),
  content: group({ put: steps('POST /blobs {value}'), get: steps('GET /blobs/{put.hash}') }),
  slow: steps('GET /sleep?seconds=5').optional(),
};

export type StoreOperations = z.output<z.ZodObject<typeof storeOperationKeys>>;

/** The keys of `storeOperationKeys` that a description has. */
export const storeOperationsIn = (description: StoreOperations): readonly (keyof StoreOperations)[] =>
  (Object.keys(storeOperationKeys) as (keyof StoreOperations)[]).filter((key) => description[key] !== undefined);

/** The placeholders of some steps. */
export const holesOfSteps = (all: readonly Step[] = []): readonly string[] =>
  all.flatMap(({ send }) => allHolesOf(send));
