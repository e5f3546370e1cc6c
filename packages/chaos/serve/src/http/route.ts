import type { IncomingMessage, ServerResponse } from 'node:http';
import type * as z from 'zod';

export interface Call<Body = unknown, Query = unknown> {
  /** The value of the path's one `{parameter}`. */
  readonly parameter: string;
  readonly body: Body;
  readonly query: Query;
  /** For the audit log. */
  readonly by: string;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

/** One operation. Dispatch, validation and the OpenAPI document all come from this. */
export interface Route<Body = unknown, Query = unknown> {
  readonly id: string;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly summary: string;
  readonly parameter?: z.ZodType;
  readonly body?: z.ZodType<Body>;
  readonly query?: z.ZodType<Query>;
  /** Request headers, with their descriptions. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Of a success. Default: 200. */
  readonly status?: number;
  /** The schema of a JSON response. */
  readonly json?: z.ZodType;
  /** The media type of another response. */
  readonly text?: string;
  /** Statuses beside those that every operation has. */
  readonly refusals?: Readonly<Record<number, string>>;
  /** Returns a value for JSON, or a string or stream to send as it is. Undefined: the handler writes the response. @throws Refusal */
  handle(call: Call<Body, Query>): unknown;
}

/** Infers the types of body and query from their schemas. */
export const route = <Body, Query>(definition: Route<Body, Query>): Route => definition;
