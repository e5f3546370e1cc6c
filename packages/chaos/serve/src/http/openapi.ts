import { version } from '@qflow/runner/terminal';
import * as z from 'zod';
import { MAX_BODY_BYTES } from './input.ts';
import { type Route, route } from './route.ts';

const commonRefusals = {
  400: 'The request is malformed.',
  401: 'The token is missing or wrong.',
  403: 'Host or Origin names another site.',
};

export const openApiRoute = (routes: readonly Route[]): Route =>
  route({
    id: 'getOpenApi',
    method: 'GET',
    path: '/openapi.json',
    summary: 'Get the OpenAPI document',
    handle: () => documentOf(routes),
  });

function documentOf(routes: readonly Route[]): object {
  const paths: Record<string, object> = {};
  for (const one of routes) paths[one.path] = { ...paths[one.path], [one.method.toLowerCase()]: operationOf(one) };
  return {
    openapi: '3.1.0',
    info: { title: 'Qflow Chaos', version: version() },
    security: [{ token: [] }],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: { Error: jsonSchema(z.object({ error: z.string() })) },
    },
  };
}

function operationOf(route: Route): object {
  const { id, method, summary, body, status = 200, json, text, refusals } = route;
  const ofBodies = method === 'POST' ? { 413: `The body is larger than ${MAX_BODY_BYTES} bytes.` } : {};
  const errors = Object.entries({ ...commonRefusals, ...ofBodies, ...refusals }).map(([code, description]) => [
    code,
    { description, content: asJson({ $ref: '#/components/schemas/Error' }) },
  ]);
  const content = { ...(json && asJson(jsonSchema(json))), ...(text && { [text]: { schema: { type: 'string' } } }) };
  return {
    operationId: id,
    summary,
    parameters: parametersOf(route),
    requestBody: body && { required: !body.safeParse({}).success, content: asJson(jsonSchema(body)) },
    responses: { [status]: { description: 'Success.', content }, ...Object.fromEntries(errors) },
  };
}

function parametersOf({ method, path, parameter, query, headers }: Route): object[] {
  const actor = method === 'POST' ? { 'X-Actor': 'A name for the audit log.' } : {};
  return [
    ...(parameter
      ? [{ name: /\{(\w+)\}/.exec(path)?.[1], in: 'path', required: true, schema: jsonSchema(parameter) }]
      : []),
    ...Object.entries((query && jsonSchema(query).properties) ?? {}).map(([name, schema]) => ({
      name,
      in: 'query',
      schema,
    })),
    ...Object.entries({ ...headers, ...actor }).map(([name, description]) => ({
      name,
      in: 'header',
      description,
      schema: { type: 'string' },
    })),
  ];
}

const asJson = (schema: object) => ({ 'application/json': { schema } });

/** As input, a schema allows unknown fields, so that responses can grow. */
function jsonSchema(schema: z.ZodType): z.core.JSONSchema.BaseSchema {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io: 'input' });
  return rest;
}
