import { randomInt } from 'node:crypto';
import { looksRandom } from '@qflow/host/secrets';
import { fieldsOf } from '@qflow/protocols';
import { type Answer, bytesAsText, MOST_READ_BYTES } from './call.ts';

/** A shorter value may stand anywhere by chance, so it is replaced only behind its name. */
const LEAST_DISTINCT = 8;
const ofId = /(^|[._-])(s|uu|gu)?id$/i;
/** As `ch_3MmlLrLkdIwHu7ix` of Stripe. */
const typedId = /^[a-z]{2,8}_(test_)?[A-Za-z\d]{12,}$/;
const namedValue = /(?<="([\w-]{1,64})"\s{0,8}:\s{0,8})(?:"((?:[^"\\]|\\.){0,512})"|-?[\d.]+)|(?<=<(\w{1,64})>)[^<]+/g;

export interface Replacement {
  /** The last word of the field's place. */
  readonly name: string;
  readonly from: string;
  readonly to: string;
}

export const lastWordOf = (place: string): string => /([\w-]*)\]?$/.exec(place.slice(-64))![1]!;

const hasText = ({ headers, body }: Answer): boolean =>
  body.length <= MOST_READ_BYTES && !headers['content-encoding'] && !body.includes('\0');

/** The values of an answer that may name its result, the outermost first. */
export function idsIn(answer: Answer): readonly (readonly [string, string])[] {
  const { location = '', 'x-message-id': ofMessage = '' } = answer.headers;
  const isId = ([place, value]: readonly [string, string]): boolean =>
    /^[^\s/]{1,200}$/.test(value) &&
    (ofId.test(place) || /[a-z]I[dD]$/.test(place)
      ? /\d/.test(value) || looksRandom(value)
      : typedId.test(value) && /\d|[A-Z]/.test(value));
  const rankOf = ([place]: readonly [string, string]): number =>
    2 * place.split('.').length + Number(!/^(s|uu|gu)?id$/i.test(lastWordOf(place)));
  return [
    ...(hasText(answer) ? fieldsOf(answer.body) : []).filter(isId).sort((one, other) => rankOf(one) - rankOf(other)),
    ...[location.split('/').at(-1)!, String(ofMessage)].map((value) => ['id', value] as const).filter(isId),
  ];
}

/** Another id of the same form. Its start stays, since that often tells its type. */
export function idLike(id: string): string {
  if (/^\d{1,9}$/.test(id)) return String(Number(id) + randomInt(1, 10 ** 9));
  const [, own = '', domain = ''] = /^([^@]*)(.*)$/.exec(id)!;
  const kept = Math.max(own.length - 12, /^([a-z]+_)*/.exec(own)![0].length, 1);
  const alphabetOf = (one: string): string => (one <= '9' ? '0123456789' : one <= 'Z' ? 'ABCDEF' : 'abcdef');
  const end = own.slice(kept).replace(/[a-z\d]/gi, (one) => alphabetOf(one)[randomInt(alphabetOf(one).length)]!);
  // Few characters would soon repeat.
  return `${own.slice(0, kept)}${end}${end.length < LEAST_DISTINCT ? randomInt(10 ** 7, 10 ** 8) : ''}${domain}`;
}

/** Works on the text, so that all other bytes stay as the provider has sent them. */
export function withReplaced(answer: Answer, wanted: readonly Replacement[]): Answer {
  const escaped = (text: string): string => bytesAsText(JSON.stringify(text).slice(1, -1));
  const all = wanted.map(({ name, from, to }) => ({ name, from: escaped(from), to: escaped(to) }));
  const isDistinct = ({ from }: Replacement): boolean => from.length >= LEAST_DISTINCT && /\d|.[A-Z@]/.test(from);
  const anywhere = (text: string): string =>
    all.filter(isDistinct).reduce((done, { from, to }) => done.replaceAll(from, () => to), text);
  const byName = (whole: string, key?: string, quoted?: string, tag?: string): string => {
    const found = all.find((one) => !isDistinct(one) && one.name === (key ?? tag) && one.from === (quoted ?? whole));
    if (found === undefined) return whole;
    return quoted !== undefined || (key && !/^-?\d+(\.\d+)?$/.test(found.to)) ? `"${found.to}"` : found.to;
  };
  const inHeader = (name: string, text: string): string =>
    name === 'location'
      ? anywhere(text.replace(/[^/]+$/, (last) => byName(last, undefined, undefined, 'id')))
      : anywhere(text);
  return {
    status: answer.status,
    headers: Object.fromEntries(
      Object.entries(answer.headers).map(([name, value]) => [
        name,
        typeof value === 'string' ? inHeader(name, value) : value,
      ]),
    ),
    body: hasText(answer) && all.length > 0 ? anywhere(answer.body.replace(namedValue, byName)) : answer.body,
  };
}
