import type { IncomingMessage } from 'node:http';
import type * as z from 'zod';
import { Refusal } from '../serve/refusal.ts';

export const MAX_BODY_BYTES = 16 * 1024;

/** The JSON of a request, whatever its Content-Type: `curl -d` declares a form. No body counts as `{}`. @throws Refusal */
export async function readJson(request: IncomingMessage): Promise<unknown> {
  const bytes = await new Promise<Buffer>((resolve, reject) => {
    const chunks: Buffer[] = [];
    let length = 0;
    const refuse = () => reject(new Refusal(413, `the body is larger than ${MAX_BODY_BYTES} bytes`));
    if (Number(request.headers['content-length']) > MAX_BODY_BYTES) refuse();
    // The excess is read and dropped, or the client would see a reset instead of the response.
    request.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length > MAX_BODY_BYTES) refuse();
      else chunks.push(chunk);
    });
    request.once('end', () => resolve(Buffer.concat(chunks)));
    request.once('error', () => reject(new Refusal(400, 'the body is incomplete')));
  });
  try {
    return bytes.length === 0 ? {} : JSON.parse(bytes.toString());
  } catch {
    throw new Refusal(400, 'the body is not JSON');
  }
}

/** Digits become a number. A repeated name becomes a list, which no schema accepts. */
export function readQuery(search: string): unknown {
  const parameters = new URLSearchParams(search);
  const entries = [...parameters.keys()].map((name) => {
    const values = parameters.getAll(name).map((value) => (/^\d+$/.test(value) ? Number(value) : value));
    return [name, values.length === 1 ? values[0] : values];
  });
  return Object.fromEntries(entries);
}

/** @throws Refusal */
export function validated(schema: z.ZodType, value: unknown, part: 'body' | 'query'): unknown {
  const { data, error } = schema.safeParse(value);
  const issue = error?.issues.find(({ code }) => code === 'unrecognized_keys') ?? error?.issues[0];
  if (issue === undefined) return data;
  const problem = issue.code === 'unrecognized_keys' ? `unknown field ${JSON.stringify(issue.keys[0])}` : issue.message;
  throw new Refusal(400, `${[part, ...issue.path].join('.')}: ${problem}; see /openapi.json`);
}
