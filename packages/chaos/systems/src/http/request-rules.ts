import { fieldsIn, holesIn, holesOf, type RequestTemplate } from './request-template.ts';

interface Templates {
  readonly read: RequestTemplate;
  readonly write?: RequestTemplate | undefined;
  readonly cas?: RequestTemplate | undefined;
  readonly login?: RequestTemplate | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly invariant?: unknown;
  readonly promises?:
    | {
        readonly becomes?: unknown;
        readonly invariant?: unknown;
        readonly once?: { readonly ask?: RequestTemplate | undefined } | undefined;
        readonly without?: Readonly<Record<string, readonly string[]>> | undefined;
      }
    | undefined;
}

/** The placeholders of each request, by its key. */
export function placeholdersOf({ read, write, cas, headers, promises }: Templates) {
  const of = (template?: RequestTemplate): readonly string[] => (template === undefined ? [] : holesOf(template));
  return {
    read: of(read),
    write: of(write),
    cas: of(cas),
    headers: Object.values(headers).flatMap(holesIn),
    'promises.once.ask': of(promises?.once?.ask),
  };
}

/** A placeholder that the request does not take. `write.PATH` among `known` stands for all fields of that response. */
export function unknownIn(holes: readonly string[], known: readonly string[]): string | null {
  const unknown = holes.find((name) => !known.includes(name.replace(/\..+/, '.PATH')));
  if (unknown === undefined) return null;
  return `{${unknown}} stands for nothing here; this request takes ${known.map((name) => `{${name}}`).join(' ') || 'no placeholders'}`;
}

/** The mistakes between the requests of a description, each with its key. */
export function* mistakesIn(requests: Templates): Generator<readonly [key: string, message: string]> {
  const { write, login, promises = {} } = requests;
  const holes = placeholdersOf(requests);
  if (write === undefined) {
    const needs = [promises.becomes, promises.once, requests.cas, ...fieldsIn('write', holes.read)];
    const isNeeded =
      needs.some((one) => one !== undefined) ||
      Object.values(promises.without ?? {})
        .flat()
        .includes('write');
    if (isNeeded) yield ['write', 'must be a request such as "PUT /{key} {value}", since other keys refer to it'];
  } else {
    if (!holes.write.includes('value')) yield ['write', 'must have {value} in it, as in "PUT /{key} {value}"'];
    if (!holes.read.some((name) => name === 'key' || name.startsWith('write.'))) {
      yield [
        'read',
        'must have {key} in it, as in "GET /{key}", or a field of the write\'s response, as in "GET /notes/{write.id}"',
      ];
    }
    if (
      [...holes.read, ...holes['promises.once.ask']].includes('key') &&
      ![...holes.write, ...holes.headers].includes('key')
    ) {
      yield ['write', 'must have {key} in it, as in "PUT /{key} {value}"'];
    }
  }
  const missing = requests.cas && ['key', 'value', 'expected'].find((name) => !holes.cas.includes(name));
  if (missing !== undefined) yield ['cas', `must have {${missing}} in it, as in "POST /{key}?from={expected} {value}"`];
  const known = {
    read: ['key', 'write.PATH'],
    write: ['key', 'value'],
    cas: ['key', 'value', 'expected'],
    headers: ['key', 'value'],
    'promises.once.ask': ['key', 'value', 'write.PATH'],
  };
  for (const [key, names] of Object.entries(holes)) {
    const [field] = fieldsIn('login', names);
    if (field !== undefined && login === undefined)
      yield [key, `{${field}} needs a "login" request, such as "POST /session"`];
    const unknown = unknownIn(names, [
      ...known[key as keyof typeof known],
      ...(login === undefined ? [] : ['login.PATH']),
    ]);
    if (unknown !== null) yield [key, unknown];
  }
  if (requests.invariant !== undefined && promises.invariant !== undefined)
    yield ['invariant', 'stands under "promises" too; keep one'];
}
