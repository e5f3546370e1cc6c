import type { Application } from '@qflow/systems';
import type { Redelivery } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { HttpRequest } from '../../instruments/http/message.ts';
import { matchesEndpoint } from '../../instruments/http/routes.ts';
import { fieldsOf } from '../../plan/model/invocation.ts';

const ofPath = /(^|[^a-z])((web)?hooks?|ipn|callbacks?)([^a-z]|$)/i;
const ofHeader = /signature|hmac|webhook|^svix-|-(delivery|event)(-id)?$|^ce-id$/i;
/** Senders without such a header put the event's id or its signature at the top of the body. */
const ofField = /^((event|delivery|notification|message|update|txn)[_-]?)?(uu)?id$|signature$|^hmac$/i;

/** The names of a request's headers, and of the top-level fields of its body. */
interface Parts {
  readonly headers: readonly string[];
  readonly fields: readonly string[];
}

/**
 * Whether the sender of a request repeats it. The name of a route never shows that alone, since `POST /hooks` may add a hook, and
 * `POST /callbacks` may ask for a phone call. It only confirms a sign that other requests have too: an id in the body, or a signature
 * beside a login.
 * @param names those by which `redelivered` may know it, the last with its method and its path
 */
export function detectRedelivery(
  { requests }: Pick<Application, 'requests'>,
  names: readonly string[],
  { headers, fields }: Parts,
): Redelivery | undefined {
  if (names.some((name) => matchesEndpoint(requests.redelivered ?? [], name))) return 'declared';
  const route = names.at(-1)!;
  if (!route.startsWith('POST ')) return undefined;
  const hasLogin = headers.some((header) => /^(authorization|cookie|x-api-key)$/i.test(header));
  const isNamed = ofPath.test(route);
  const isSigned = headers.some((header) => ofHeader.test(header));
  const hasEventId = fields.some((field) => ofField.test(field));
  const isEvent = hasLogin ? isNamed && isSigned : isSigned || (isNamed && hasEventId);
  return isEvent ? 'suspected' : undefined;
}

export const partsOfRequest = (request: HttpRequest): Parts => ({
  headers: Object.keys(request.headers),
  fields: Object.keys(fieldsOf(request)),
});

export const routeOf = (method: string, url: string): string => `${method} ${url.split('?')[0]}`;

/** A misspelt name would leave its webhook untested without a word. @param endpoints those that the run has seen */
export function listUnknownWebhooks({ application, run, log }: Instruments, endpoints: readonly string[]): void {
  const written = application.operations.flatMap(({ name, write }) => [name, routeOf(write.method, write.path)]);
  for (const pattern of application.requests.redelivered ?? []) {
    if ([...new Set(endpoints), ...written].some((name) => matchesEndpoint([pattern], name))) continue;
    const what = `"${pattern}" of "redelivered"`;
    const why = 'no request of this run has that name; --try lists the names';
    log.leaveOut(what, why);
    run.tell?.(`Warning: ${what} is not tested, since ${why}`);
  }
}
