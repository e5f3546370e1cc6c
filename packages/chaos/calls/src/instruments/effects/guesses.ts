import type { Fact } from './facts.ts';

// Guesses from the words of a name. They choose and rank cases, and they word hints and titles. They never decide a level, so
// `judge/` may not import this file.

const anyOf = (words: string): RegExp => new RegExp(`(^| )(${words})( |$)`);
const endsIn = (words: string): RegExp => new RegExp(`(^| )(${words})$`);

const record = anyOf(
  'audit\\w*|logs?|\\w*(?<!b|cata|back)logentr(y|ies)|sessions?|activit(y|ies)|metrics|analytics|stats|idempotency\\w*|caches?|locks?|' +
    'seq|sequences?|next ?id|attempts|rate ?limit\\w*|throttl\\w+',
);
const message = anyOf('(e|send)?mail(s|er)?|sms|notif\\w+|push|(web)?hooks?|messages?|events?');
const amount = anyOf('amount|cents|total|price|quantity|sum');
const limit = anyOf('limit|max|maximum|capacity|quota|cap|allowance|quantity|stock|seats|slots|places|spots');
const rule = anyOf(
  'enforce\\w*|unique\\w*|(un)?limit\\w*|allows?|strict|single|once|one|only|exclusive|restrict\\w*|prevent\\w*|' +
    'multi\\w*|duplicates?|reusable|repeatable|capped|check|track|manage|requires?|over\\w+',
);
const note = endsIn(
  'attempts?( ?(made|count))?|retries|retry ?count|tries|deliveries|(last)?errors?|version|rev|revision|lease( \\w+)?|' +
    '(locked|claimed|leased) ?(by|at|until)|worker ?(id)?|next ?(attempt|try|retry)( \\w+)?',
);

const STEP = /\b(\w+) = \(?[\w.]*\b\1 [-+] |^h?(incr|decr)/i;
const SUPPLY = /balance|stock|credit/i;

const wordsOf = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .replace(/[^a-z]+/g, ' ')
    .trim();

/** A log, a session, a lock or a counter of ids. Applications write such a table beside their data. */
export const isNamedRecord = ({ subject, store }: Pick<Fact, 'subject' | 'store'>): boolean =>
  record.test(wordsOf(subject)) || /:ids?$/.test(subject) || anyOf('cache').test(wordsOf(store?.service ?? ''));

/** A mail or a webhook. Most senders deliver those at least once, on purpose. */
export const isNamedMessage = ({ store, subject }: Fact): boolean =>
  message.test(wordsOf(`${store?.service} ${subject}`));

/** A column that may bound a counter, or the number of some rows. */
export const isNamedLimit = (column: string): boolean => limit.test(wordsOf(column));

/** A flag that may turn a check on or off. */
export const isNamedRule = (column: string): boolean => rule.test(wordsOf(column));

export const isNamedAmount = (path: string): boolean => amount.test(wordsOf(path));

/** A version, a lease, or a column in which an application notes that it has tried before. */
export const isNamedNote = (path: string): boolean => note.test(wordsOf(path.replace(/(errors?)\[\].*/, '$1')));

/** Whether a write seems to change a number that matters. */
export function changesNumber({ shape }: { readonly shape: string }): boolean {
  const written = shape.replace(/ (where|returning) .*/, '');
  return STEP.test(written) || SUPPLY.test(written) || isNamedAmount(written);
}
