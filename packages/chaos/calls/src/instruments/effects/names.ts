import { EXPIRING } from '@qflow/protocols/readers';
import type { Fact } from './facts.ts';

// No behaviour tells a best-effort log line from a lost ledger entry, or a repeated mail from a repeated payment. So whole words
// of a name may decide between a failure and a note. They never hide a difference.

const anyOf = (words: string): RegExp => new RegExp(`(^| )(${words})( |$)`);
const endsIn = (words: string): RegExp => new RegExp(`(^| )(${words})$`);

const record = anyOf(
  'audit\\w*|logs?|\\w*(?<!b|cata|back)logentr(y|ies)|sessions?|activit(y|ies)|metrics|analytics|stats|idempotency\\w*|caches?|locks?',
);
const counter = anyOf('seq|sequences?|next ?id|attempts|rate ?limit\\w*|throttl\\w+');
const message = anyOf('(e|send)?mail(s|er)?|sms|notif\\w+|push|(web)?hooks?|messages?|events?|search|query');
const notice = anyOf('(e|send)?mail(s|er)?|sms|notif\\w+|push');
const amount = anyOf('amount|cents|total|price|quantity|sum');
const attempts = anyOf(
  'attempts?|tries|hits?|requests?|calls?|runs?|fail\\w+|rate\\w*|limit\\w*|throttl\\w+|quotas?|usage|buckets?|visits?|views?|counters?|history|events?',
);
const queue = anyOf('queues?|jobs?|tasks?|outbox|streams?|pending|todo');
const payment = anyOf('charges?|pay(ments?|outs?)?|captures?|debits?|transfers?|withdrawals?|refunds?|purchases?');
const offer = anyOf(
  'intents?|sessions?|quotes?|tax\\w*|rates?|estimates?|preview|prices?|products?|plans?|links?|methods?|validate|check|scores?',
);
const limit = anyOf('limit|max|maximum|capacity|quota|cap|allowance|quantity|stock|seats|slots');
const rule = anyOf(
  'enforce\\w*|unique\\w*|(un)?limit\\w*|allows?|strict|single|once|one|only|exclusive|restrict\\w*|prevent\\w*|' +
    'multi\\w*|duplicates?|reusable|repeatable|capped|check|track|manage',
);
const note = endsIn(
  'attempts?( ?(made|count))?|retries|retry ?count|tries|deliveries|(last)?errors?|version|rev|revision|lease( \\w+)?|' +
    '(locked|claimed|leased) ?(by|at|until)|worker ?(id)?|next ?(attempt|try|retry)( \\w+)?',
);

const wordsOf = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .replace(/[^a-z]+/g, ' ')
    .trim();

/** The name by which `ignore` and `compare` know the table of a fact. */
export const tableOf = ({ subject }: Pick<Fact, 'subject'>): string => subject.replace(EXPIRING, '');

/** Counts attempts or gives out ids, so a fault moves it too. */
export const isNamedCounter = (fact: Pick<Fact, 'subject'>): boolean =>
  counter.test(wordsOf(fact.subject)) || /:ids?$/.test(fact.subject);

/** Applications write such a table beside their data, and mostly outside its transaction. */
export const isNamedRecord = (fact: Pick<Fact, 'subject' | 'store'>): boolean =>
  isNamedCounter(fact) ||
  record.test(wordsOf(fact.subject)) ||
  wordsOf(fact.store?.service ?? '')
    .split(' ')
    .includes('cache');

/** Most senders deliver such a call at least once, on purpose. */
export const isNamedMessage = ({ store, subject }: Fact): boolean =>
  message.test(wordsOf(`${store?.service} ${subject}`));

/** A message to a person. Many applications answer alike whether it has gone out or not. */
export const isNamedNotice = ({ store, subject }: Fact): boolean =>
  notice.test(wordsOf(`${store?.service} ${subject}`));

/** A table or a column in which an application may count or log each request, whatever its outcome. */
export const isNamedAttempts = (name: string): boolean => attempts.test(wordsOf(name));

export const isNamedQueue = ({ subject }: Fact): boolean => queue.test(wordsOf(subject));

/** A call that moves money. A quote or a payment intent that nobody has confirmed has an amount too, and moves none. */
export function isNamedPayment({ subject, fields, store }: Fact): boolean {
  const path = wordsOf(subject.replace(/^\S+ [^/]*/, ''));
  const form = new URLSearchParams(fields.get('body')?.join());
  const sent = (name: string) => fields.get(`body.${name}`)?.join() ?? form.get(name);
  if (/(confirm|capture)$/.test(path) ? /pay|intent/.test(path) : sent('confirm')?.toLowerCase() === 'true')
    return true;
  if (offer.test(path) || message.test(wordsOf(`${store?.service} ${subject}`))) return false;
  return (
    payment.test(path) || [...fields.keys(), ...form.keys()].some((name) => /\b(amount|cents)\b/.test(wordsOf(name)))
  );
}

/** A column that may bound a counter, or the number of some rows. */
export const isNamedLimit = (column: string): boolean => limit.test(wordsOf(column));

/** A flag that may turn a check on or off. */
export const isNamedRule = (column: string): boolean => rule.test(wordsOf(column));

export const isNamedAmount = (path: string): boolean => amount.test(wordsOf(path));

/** The column of a field, as a baseline file may hold it. The keys within a document or a hash may be data. */
export const columnName = (path: string): string =>
  path.split(/[.[]/)[0]!.replace(/^\d+$|^.*(\d{3}|\d\D+\d|[@‹<#]).*$/s, '*');

/** The name that the schema gives to a field, whose path may have lost its digits. */
export const spellingOf = ({ spellings }: Fact, path: string): string => spellings?.get(path) ?? path;

/** The shape of a key or of a call, with its variable parts written as in the name of an endpoint. */
export const withPlaceholders = (shape: string): string => shape.replaceAll('#', '{id}');

/** In such a column a sound application notes that it has tried before. */
export const isNamedNote = (path: string): boolean => note.test(wordsOf(path.replace(/(errors?)\[\].*/, '$1')));

/** Whether a list of `ignore` or `compare` has the fact, or this field of it. A response does not tell the table of a field. */
export function isListed(list: readonly string[], fact: Fact, path = ''): boolean {
  const wholes = [path, spellingOf(fact, path)].map((own) => `.${tableOf(fact)}.${own.replaceAll('[]', '')}.`);
  const isPart = (name = ''): boolean => wholes.some((whole) => whole.includes(`.${name}.`));
  return list.some((one) => one === fact.store?.service || isPart(fact.store ? one : one.split('.').at(-1)));
}
