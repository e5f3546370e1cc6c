import type { Stub } from '../rules.ts';
import { type Answer, bytesAsText, type Call, jsonAnswer } from './call.ts';

export function matches({ method, path }: Stub, call: Call): boolean {
  const pattern = path.replace(/\{\w+\}|\W/g, (part) =>
    part === '*' ? '.*' : part.length > 1 ? '[^/]+' : `\\${part}`,
  );
  return (method === '*' || method === call.method) && new RegExp(`^${pattern}$`).test(call.url.pathname);
}

/** @param usual the body of a stub that has none */
export function answerOf({ status, headers, body }: Stub, usual: { readonly id: string }): Answer {
  const filled = (text: string): string => text.replaceAll('{id}', usual.id);
  const plain: Answer =
    typeof body === 'string'
      ? { status, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: bytesAsText(body) }
      : jsonAnswer(status, body === undefined ? usual : body);
  const own = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), filled(value)]);
  return {
    status,
    headers: { ...plain.headers, ...Object.fromEntries(own) },
    body: body === undefined ? plain.body : filled(plain.body),
  };
}
