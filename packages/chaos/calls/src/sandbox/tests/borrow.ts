import { CALL_PATH } from '@qflow/adapters';
import { fieldsOf } from '../../model/invocation.ts';
import type { Probe } from '../../model/observation.ts';
import { jsonIn } from '../../recording/message.ts';
import type { Sendable } from './test-run.ts';

const parameter = /\{([^{}]*)\}/g;
/** The fields of a body that name an item or prove a right to it. */
const reference = /^(id|pk|uuid|slug|code|token|email|username)$|_(id|token)$|[a-z](Id|Token)$/;

/** The request of another test, for the item and with the login of this one. */
export function borrowed(donor: Probe, own: Probe): Sendable {
  const values = { ...fieldsOf(own.invocation), ...own.route?.params };
  const body = bodyWith(donor, values);
  const isOfBody = (name: string): boolean => /^(content-|if-)|idempoten/.test(name);
  const headers = Object.fromEntries([
    ...Object.entries(donor.invocation.headers),
    ...Object.entries(own.invocation.headers).filter(([name]) => !isOfBody(name)),
    ['content-length', String(body.length)],
  ]);
  const { test, key, route, invocation } = donor;
  return { test, key, route, invocation: { ...invocation, url: urlWith(donor, own, values), headers, body } };
}

/** Each parameter by its name, with the word before it, since two routes may call one item `id` and `card_id`. */
const placesIn = (template = '') =>
  Array.from(template.matchAll(parameter), ({ 1: name, index }) => ({
    name: name!,
    after: template.slice(0, index).split('/').at(-2),
  }));

function urlWith({ invocation: request, route }: Probe, own: Probe, values: Readonly<Record<string, unknown>>): string {
  if (request.address !== undefined) return CALL_PATH + encodeURIComponent(request.address);
  if (route === undefined) return request.url;
  const wanted = placesIn(route.template);
  const offered = placesIn(own.route?.template);
  const path = route.template.replace(parameter, () => {
    const { name, after } = wanted.shift()!;
    return encodeURIComponent(
      String(values[offered.find((one) => one.after === after)?.name ?? name] ?? route.params[name]),
    );
  });
  return path.replace(/[^!-~]+/g, encodeURIComponent) + (/\?.*/.exec(request.url) ?? '');
}

function bodyWith({ invocation: { body, headers } }: Probe, values: Readonly<Record<string, unknown>>): Buffer {
  const fields = fieldsOf({ body });
  const names = Object.keys(fields).filter((name) => reference.test(name) && name in values);
  if (names.length === 0) return body;
  if (jsonIn(body)) {
    const typed = (name: string) => (typeof fields[name] === 'number' ? Number(values[name]) : values[name]);
    return Buffer.from(JSON.stringify({ ...fields, ...Object.fromEntries(names.map((name) => [name, typed(name)])) }));
  }
  if (!headers['content-type']?.includes('urlencoded')) return body;
  const form = new URLSearchParams(String(body));
  for (const name of names) form.set(name, String(values[name]));
  return Buffer.from(String(form));
}
