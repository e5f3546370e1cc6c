import { looksRandom } from '@qflow/host/secrets';
import { type DocumentNode, Kind, OperationTypeNode, parse } from 'graphql/language/index.js';
import { isNamedRecord } from '../../instruments/effects/guesses.ts';
import { type HttpRequest, jsonIn } from '../../instruments/http/message.ts';
import type { Change } from '../../instruments/state/stores.ts';
import { isAmong, isSameTable } from '../../instruments/trace/call.ts';

const LONGEST_VALUE = 100;
const MOST_SEEDS = 10_000;
const MOST_VALUES = 200_000;
const MOST_FORM_BYTES = 2 ** 20;
const LEAST_TOKEN = 10;
const MOST_TOKENS = 100_000;

const actionField = /^_?(action|act|do|op|operation|cmd|command|intent|controller)$/i;
const keyColumn = /(slug|token|handle|user_?name|permalink)$|^(_?id|login)$/i;

/** A version such as `v1` or `2.0` is no id, nor is a word such as `oauth2`. */
const isId = (segment: string): boolean =>
  !/^v?\d\.\d+$/.test(segment) &&
  (/^\d+$|\d{3}|\d\D+\d|[@%!$]/.test(segment) ||
    (segment.length >= 20 && /[A-Z].*[A-Z].*[A-Z].*[A-Z].*[A-Z]/.test(segment)));

const segmentsOf = (url: string): readonly string[] => url.replace(/^\w+:\/\/[^/]*|[?#;].*/g, '').split('/');

function pathOf(url: string, isParameter: (segment: string, place: number, isLast: boolean) => boolean): string {
  const segments = segmentsOf(url);
  const named = segments.map((segment, place) => {
    const [, stem = segment, format = ''] = /^(.+)(\.(?:json|xml))$/.exec(segment) ?? [];
    return stem !== '' && isParameter(stem, place, segments.slice(place + 1).join('') === '') ? `*${format}` : segment;
  });
  return named.join('/');
}

export const withoutIds = (url: string): string => pathOf(url, isId);

/** Forms and RPC delete by POST. */
export const isDeletion = (endpoint: string): boolean => /^DELETE |\b(delete|remove|destroy)(?![ds]\b)/i.test(endpoint);

/** Whether two names differ only where the first has a parameter. */
export function covers(general: string, name: string): boolean {
  const wanted = general.split(/[/ ]/);
  const parts = name.split(/[/ ]/);
  return wanted.length === parts.length && wanted.every((part, place) => part === '*' || part === parts[place]);
}

/** The kind and the name of a GraphQL operation. A mutation has the name of its first field. */
function graphqlIn({ body }: HttpRequest): { readonly isMutation: boolean; readonly name: string } | undefined {
  const { query, operationName } = jsonIn(body) ?? {};
  const operations = documentIn(query)?.definitions.filter((one) => one.kind === Kind.OPERATION_DEFINITION);
  if (!operations?.length) return undefined;
  const mutation = operations.find(
    ({ operation, name }) =>
      operation === OperationTypeNode.MUTATION && (!operationName || name?.value === operationName),
  );
  const [first] = mutation?.selectionSet.selections ?? [];
  const name = first?.kind === Kind.FIELD ? first.name : mutation?.name;
  return { isMutation: mutation !== undefined, name: name?.value ?? String(operationName ?? 'query') };
}

/** Undefined for any other value of a field `query`, such as the words of a search. */
function documentIn(query: unknown): DocumentNode | undefined {
  try {
    return typeof query === 'string' ? parse(query, { noLocation: true, maxTokens: MOST_TOKENS }) : undefined;
  } catch {
    return undefined;
  }
}

/** Whether the request says that it only reads. */
export const isQuery = (request: HttpRequest): boolean =>
  ['GET', 'HEAD', 'OPTIONS'].includes(request.method) || graphqlIn(request)?.isMutation === false;

/** GraphQL and RPC have one path for all operations, and a form may name another method than POST. */
export function operationIn(request: HttpRequest): string {
  const { jsonrpc, method, operationName } = jsonIn(request.body) ?? {};
  const ofForm = /(?:^|&)_method=(\w+)/.exec(request.body.toString('latin1', 0, 4_096))?.[1]?.toUpperCase();
  const name = graphqlIn(request)?.name ?? operationName ?? (jsonrpc === undefined ? ofForm : method);
  return typeof name === 'string' && /^[\w./-]{1,80}$/.test(name) ? ` ${name}` : '';
}

/** The action that a query or a form names, as in `?action=edit` or SvelteKit's `?/login`. */
function actionIn({ url, headers, body }: HttpRequest): string {
  const text = jsonIn(body) === undefined ? body.toString('latin1', 0, MOST_FORM_BYTES) : '';
  const query = /\?([^#]*)/.exec(url)?.[1] ?? '';
  const form = headers['content-type']?.startsWith('multipart/')
    ? Array.from(text.matchAll(/; name="(\w+)"\r\n\r\n([^\r]{1,80})/g), ([, name, value]) => [name!, value!] as const)
    : new URLSearchParams(text);
  const actions = [...new URLSearchParams(query.replace(/^\//, 'action=')), ...form]
    .filter(([name, value]) => actionField.test(name) && isWord(value))
    .map(([, value]) => ` ${value}`);
  return [...new Set(actions)].join('');
}

const isWord = (text: string): boolean =>
  /^[a-z][\w.-]{0,60}$/i.test(text) && !/\d{3}/.test(text) && !looksRandom(text);

/** A table that has stored a value. */
interface Holder {
  /** Its column names a row, as a slug does. */
  isKey: boolean;
  /** A write of the traffic has stored it, or it is a seeded code. */
  isData: boolean;
}

/** Names endpoints. A segment of a path is a parameter if it is an id or a token, or a stored value that names a row. */
export class EndpointNames {
  readonly #holders = new Map<string, Map<string, Holder>>();
  /** The beginnings of paths that end in a parameter. A nested route need not look its parent up. */
  readonly #parents = new Set<string>();
  #seeds = new Set<string>();

  /** Of the data before the traffic, only slugs and codes such as `DISK_GB` count: its plain words may name resources and actions. */
  learnSeeds(rows: readonly Change[]): void {
    this.learn(rows.slice(0, MOST_SEEDS), (value) => /\d|^[A-Z_-]+$/.test(value));
    this.#seeds = new Set(this.#holders.keys());
  }

  /** For rows that no write of the traffic has made, such as fixtures. */
  learnKeys(rows: readonly Change[]): void {
    this.learn(rows.slice(0, MOST_SEEDS), () => false);
  }

  learn(changes: readonly Change[], isWanted = (value: string) => value !== ''): void {
    for (const { table, before, after } of changes) {
      for (const [column, value] of Object.entries(jsonIn(after ?? before!) ?? {})) {
        if (typeof value !== 'string' || value.length > LONGEST_VALUE || this.#holders.size >= MOST_VALUES) continue;
        const holders = this.#holders.get(value) ?? new Map<string, Holder>();
        const known = holders.get(table);
        const holder = { isKey: known?.isKey || keyColumn.test(column), isData: known?.isData || isWanted(value) };
        if (holder.isKey || holder.isData) this.#holders.set(value, holders.set(table, holder));
      }
    }
  }

  /**
   * Gives a function that names the request. The last call counts, so that the order of the requests does not change the name.
   * @param documented its route in the API's own description
   */
  of(request: HttpRequest, touches: readonly string[], documented?: string): () => string {
    const { method, url } = request;
    const segments = segmentsOf(url);
    const holdersOf = (segment: string) => (isAmong(segment, touches) ? [] : [...(this.#holders.get(segment) ?? [])]);
    // An action such as `cancel` may be stored as a state.
    const mayBeValue = (segment: string, place: number, isLast: boolean): boolean =>
      place > (/^v\d/.test(segment) ? 2 : 1) && !(isLast && method === 'POST' && /^[a-z_-]+$/.test(segment));
    // A log or a list of events stores the names of resources and actions too.
    const isStoredValue = (segment: string, place: number, isLast: boolean): boolean =>
      isId(segment) ||
      (mayBeValue(segment, place, isLast) &&
        holdersOf(segment).some(
          ([table, { isData }]) => isData && isAmong(table, touches) && !isNamedRecord({ subject: table }),
        ));
    const isParameter = (segment: string, place: number, isLast: boolean): boolean =>
      isStoredValue(segment, place, isLast) ||
      (segment.length >= LEAST_TOKEN && looksRandom(segment)) ||
      holdersOf(segment).some(([table, { isKey }]) => {
        const followsItsTable = isSameTable(
          ...([table, segments[place - 1]!].map((one) => one.replace(/s$/, '')) as [string, string]),
        );
        if (!isKey) return followsItsTable && mayBeValue(segment, place, isLast);
        // A user may be called `admin` and a seeded template `reset-password`, as parts of the API are.
        return (
          followsItsTable ||
          (/[^a-z]/.test(segment) && !this.#seeds.has(segment)) ||
          (isAmong(table, touches) && mayBeValue(segment, place, isLast))
        );
      });

    // A custom method follows its resource and a colon, as in `/cards/7:spend`.
    const [whole = '', verb = ''] = /[^/:]+:([^/:]+)$/.exec(segments.at(-1)!) ?? [];
    const suffix =
      isWord(verb) && !this.#holders.has(whole) && !holdersOf(verb).some(([, { isKey }]) => isKey) ? `:${verb}` : '';
    const path = segments.join('/').slice(0, -suffix.length || undefined);
    const parentOf = (segment: string, place: number): string => [...segments.slice(0, place), segment].join('/');
    const own = pathOf(path, isParameter).split('/');
    for (const [place, segment] of segments.entries())
      if (own[place] === '*' && !isId(segment)) this.#parents.add(parentOf(segment, place));

    const operation = operationIn(request);
    return () => {
      const inferred = pathOf(
        path,
        (segment, place) => own[place]!.startsWith('*') || this.#parents.has(parentOf(segment, place)),
      );
      const route = documented ?? `${method} ${inferred}`;
      return `${route}${route.endsWith(suffix) ? '' : suffix}${operation}${actionIn(request)}`;
    };
  }
}
