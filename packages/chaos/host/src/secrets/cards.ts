import { MASKED } from './names.ts';

/** 14 to 16 digits, whole or in their printed groups, that are no part of a word, a fraction or a UUID. */
const digits =
  /(?=[2-6]\d{3})(?<![A-Za-z\d](?<!\\[nrt]|%[\dA-F]{2})|\d\.|[\da-f]{4}-)\d{4}(?:\d{10,12}|([ +-]|%20)(?:\d{4}\1\d{4}\1\d{4}|\d{6}\1\d{4,5}))(?![A-Za-z\d]|\.\d|-[\da-f]{4})/g;
/** One number in ten passes Luhn's check. Timestamps and snowflake ids lack the prefix or the length of these issuers. */
const issued = /^(?:(?:4\d|5[0-8]|2[2-7]|3[05]|6\d)\d{14}|3[47]\d{13}|3[0689]\d{12})$/;
const nameOfId = /(?:(?<![A-Za-z]|card_)id|(?<!card)I[dD])[\\"']* ?[:=] ?[\\"']*$/;

function passesLuhn(number: string): boolean {
  const terms = [...number].reverse().map((digit, place) => Number(digit) * (1 + (place % 2)));
  return terms.reduce((sum, term) => sum + (term > 9 ? term - 9 : term), 0) % 10 === 0;
}

/** Masks the numbers of payment cards, which need no name. */
export const withoutCards = (text: string): string =>
  text.replace(digits, (found, _, at: number) => {
    const number = found.replace(/%20|\D/g, '');
    const before = text.slice(Math.max(0, at - 24), at);
    if (!issued.test(number) || !passesLuhn(number) || nameOfId.test(before)) return found;
    // A masked number needs quotes to stay JSON.
    const [, quote = ''] = /(\\*"): ?$/.exec(before) ?? [];
    return quote + MASKED + quote;
  });
