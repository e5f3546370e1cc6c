import { escapeRegExp } from 'es-toolkit/string';
import type { Answer } from './exchange.ts';

/** The statuses and the texts of a body that a description lists under `refused`. */
export type Refusals = readonly (number | string)[];

/** A 5xx is an outage whatever it says, and its write may have happened. */
export const isRefusal = ({ status, text }: Pick<Answer, 'status' | 'text'>, refusals: Refusals = []): boolean =>
  refusals.some((one) => (typeof one === 'number' ? one === status : status < 500 && mentions(text, one)));

/** Letters without case stay out, since many such scripts put no space between words. */
const IN_WORD = String.raw`[\p{Cased}\d_]`;
const BORDER = `(?!(?<=${IN_WORD})${IN_WORD})`;
/** A success may name the field of a refusal, as in `"conflict": false`. */
const NO_EMPTY_FIELD = String.raw`(?!"?\s*:\s*(false|null|0|""|\[\s*\]|\{\s*\})\s*[,}])`;

function mentions(body: string, text: string): boolean {
  const literal = escapeRegExp(text).replace(/":\s*/g, '":\\s*');
  const pattern = new RegExp(`${BORDER}${literal}${BORDER}${NO_EMPTY_FIELD}`, 'u');
  return pattern.test(body) || (body.includes('\\') && pattern.test(unescaped(body)));
}

const unescaped = (json: string): string =>
  json.replace(/\\(u[\da-fA-F]{4}|["\\/bfnrt])/g, (sequence) => JSON.parse(`"${sequence}"`));
