import { isNamedRecord } from '../../effects/names.ts';
import { type HttpRequest, jsonIn } from '../../recording/message.ts';
import type { Change } from '../../state/stores.ts';
import { isSameTable } from '../../trace/point.ts';

const LONGEST_VALUE = 100;
const MOST_SEEDS = 10_000;
const MOST_VALUES = 200_000;

/** A version such as `v1` or `2.0` is no id, nor is a word such as `oauth2`. */
const isId = (segment: string): boolean =>
  !/^v?\d\.\d+$/.test(segment) &&
  (/^\d+$|\d{3}|\d\D+\d|[@%!$]/.test(segment) ||
    (segment.length >= 20 && /[A-Z].*[A-Z].*[A-Z].*[A-Z].*[A-Z]/.test(segment)));

function pathOf(url: string, isParameter: (segment: string, place: number, isLast: boolean) => boolean): string {
  const segments = url.replace(/^\w+:\/\/[^/]*|[?#;].*/g, '').split('/');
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
  const [wanted, parts] = [general.split(/[/ ]/), name.split(/[/ ]/)];
  return wanted.length === parts.length && wanted.every((part, place) => part === '*' || part === parts[place]);
}

/** The kind and the name of a GraphQL operation. A mutation has the name of its first field. */
function graphqlIn({ body }: HttpRequest): { readonly isMutation: boolean; readonly name: string } | undefined {
  const { query, operationName } = jsonIn(body) ?? {};
  if (typeof query !== 'string') return undefined;
  const text = query.replace(/#.*|\([^()]*\)/g, ' ');
  if (!/^\s*((query|mutation|subscription|fragment)\b[^{]*)?\{/.test(text)) return undefined;
  const mutations = [...text.matchAll(/(?:^|\})\s*mutation\b\s*(\w*)[^{]*\{\s*(?:\w+\s*:\s*)?(\w*)/g)];
  const [, name, field] = mutations.find(([, one]) => !operationName || one === operationName) ?? [];
  return { isMutation: name !== undefined, name: field || name || String(operationName ?? 'query') };
}

/** Whether the request says that it only reads. */
export const isQuery = (request: HttpRequest): boolean =>
  ['GET', 'HEAD', 'OPTIONS'].includes(request.method) || graphqlIn(request)?.isMutation === false;

/** GraphQL and RPC have one path for all operations, and a form may name another method than POST. */
function operationIn(request: HttpRequest): string {
  const { jsonrpc, method, operationName } = jsonIn(request.body) ?? {};
  const ofForm = /(?:^|&)_method=(\w+)/.exec(request.body.toString('latin1', 0, 4_096))?.[1]?.toUpperCase();
  const name = graphqlIn(request)?.name ?? operationName ?? (jsonrpc === undefined ? ofForm : method);
  return typeof name === 'string' && /^[\w./-]{1,80}$/.test(name) ? ` ${name}` : '';
}

/** Names endpoints. A segment of a path is a parameter if it is an id, or a value that the traffic has stored in a queried table. */
export class EndpointNames {
  readonly #tablesOfValues = new Map<string, Set<string>>();

  /** Of the data before the traffic, only codes such as `DISK_GB` count: its plain words may name resources and actions. */
  learnSeeds(rows: readonly Change[]): void {
    this.learn(rows.slice(0, MOST_SEEDS), /\d|^[A-Z_-]+$/);
  }

  learn(changes: readonly Change[], wanted = /./): void {
    for (const { table, before, after } of changes) {
      for (const value of Object.values(jsonIn(after ?? before!) ?? {})) {
        if (
          typeof value !== 'string' ||
          !wanted.test(value) ||
          value.length > LONGEST_VALUE ||
          this.#tablesOfValues.size >= MOST_VALUES
        )
          continue;
        this.#tablesOfValues.set(value, (this.#tablesOfValues.get(value) ?? new Set<string>()).add(table));
      }
    }
  }

  /** @param documented its route in the API's own description */
  of(request: HttpRequest, touches: readonly string[], documented?: string): string {
    const isTouched = (table: string): boolean => touches.some((one) => isSameTable(one, table));
    // A log or a list of events stores the names of resources and actions too.
    const isStored = (segment: string): boolean =>
      !isTouched(segment) &&
      [...(this.#tablesOfValues.get(segment) ?? [])].some(
        (table) => isTouched(table) && !isNamedRecord({ subject: table }),
      );
    // An action such as `cancel` may be stored as a state, and two actions under one name would leave one untested.
    const isAction = (segment: string): boolean => request.method === 'POST' && /^[a-z_-]+$/.test(segment);
    const path = pathOf(
      request.url,
      (segment, place, isLast) =>
        isId(segment) ||
        (place > (/^v\d/.test(segment) ? 2 : 1) && isStored(segment) && !(isLast && isAction(segment))),
    );
    return `${documented ?? `${request.method} ${path}`}${operationIn(request)}`;
  }
}
