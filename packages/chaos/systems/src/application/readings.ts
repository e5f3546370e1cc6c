import { isDeepStrictEqual } from 'node:util';
import type { Json } from '@qflow/checkers';
import { isComposite, reportsAbsence, reportsError } from '../http/envelope.ts';
import type { Answer } from '../http/exchange.ts';
import { documentOf, valueAt } from '../http/fields.ts';
import { holesOf, sourceOf } from '../http/request-template.ts';
import type { Requests } from '../http/requests.ts';
import { isGone, isSuccess, says } from '../http/responses.ts';
import { type Application, operationNamed, valueFor } from './application.ts';
import { endsOf } from './expectations.ts';
import { foreignValuesIn } from './foreign-values.ts';
import type { ItemOperation } from './operations.ts';
import type { Item } from './written.ts';

/** A response as the history records it. Null: it is an error. */
export type Reading = { readonly value: Json; readonly facts?: Readonly<Record<string, Json>> } | null;

const isError = (document: Json): boolean => reportsError(document) && !reportsAbsence(document);

/** The read of an application that is only read. A page without a key must be there. */
export function pageIn({ read, nothing }: Requests, response: Answer): Reading {
  if (isGone(response))
    return holesOf(read!).some((hole) => hole === 'key' || hole === 'uuid') ? { value: null } : null;
  const isServed =
    says('application', response, nothing) || (isSuccess(response) && !isError(documentOf(response.text)));
  return isServed ? { value: null } : null;
}

/** The newest value of the item in the response, or null while there is none. */
export function valueIn(
  application: Application,
  operation: ItemOperation,
  response: Answer,
  { key, values: sent }: Pick<Item, 'values'> & { readonly key: string },
): Reading {
  const { becomes, once, subject } = operation;
  const record = operationNamed(application, subject)!;
  const { conventions, hasValue, chain } = record;
  const saysNothing = says('application', response, conventions.nothing);
  if (isGone(response) || !isSuccess(response)) return isGone(response) || saysNothing ? { value: null } : null;

  const document = documentOf(response.text);
  const own = sent.filter((one) => operationNamed(application, one.operation)?.subject === subject);
  const values = [
    ...new Set([
      ...own.map(({ value }) => value).reverse(),
      ...(chain.length === 1 && own.length === 0 ? [valueFor(key, 1)] : []),
    ]),
  ];
  const valuesIn = (part: string): readonly string[] => {
    const whole = values.filter((one) => part.toLowerCase().includes(one));
    // A value with a flipped bit is wrong data, which tells more than a missing item.
    return whole.length > 0 ? whole : (new RegExp(`${key}[a-uw-z][1-9]`).exec(part) ?? []);
  };
  // An end such as `state: failed` looks like the report of an error.
  const isAtEnd = endsOf(becomes).some(
    (end) => end.length > 0 && end.every(([path, wanted]) => isDeepStrictEqual(valueAt(document, path), wanted)),
  );
  // A record without a value of ours is there if the read returns anything.
  const isThere = !hasValue && !saysNothing && (isAtEnd || !reportsError(document)) && hasContent(document);
  const [value = isThere ? own[0]?.value : undefined] = conventions.valuesIn(response, valuesIn);
  const ofOthers = saysNothing ? {} : foreignValuesIn(record, conventions.storedPartOf(document), key);
  if (value === undefined) return saysNothing || !isError(document) ? { value: null, facts: ofOthers } : null;

  const fields = endsOf(becomes)
    .flat()
    .map(([path]) => [path, valueAt(document, path) ?? null]);
  const facts = {
    ...ofOthers,
    ...(becomes === undefined ? {} : { fields: Object.fromEntries(fields) }),
    ...(once === undefined || once.ask !== undefined ? {} : { count: sizeOf(valueAt(document, once.count)) }),
  };
  return { value, facts };
}

const hasContent = (document: Json): boolean =>
  isComposite(document) ? Object.keys(document).length > 0 : document !== null && document !== '';

/** @param mark the text by which an entry of a shared list belongs to the write */
export function countIn({ operations }: Application, { once }: ItemOperation, response: Answer, mark: string): Reading {
  const { ask, count: path } = once!;
  if (isGone(response)) return { value: 0, facts: { count: 0 } };
  const document = documentOf(response.text);
  const entries = valueAt(document, path);
  if (!isSuccess(response) || (entries === undefined && reportsError(document))) return null;
  // A request that names no item lists the entries of all.
  const isShared = holesOf(ask!).every(
    (hole) => sourceOf(hole) !== '' && !operations.some(({ name }) => name === sourceOf(hole)),
  );
  const count = isShared
    ? [entries ?? []].flat().filter((entry) => JSON.stringify(entry).includes(mark)).length
    : sizeOf(entries);
  return { value: count, facts: { count } };
}

/** PostgreSQL's drivers return a count as a string. */
const sizeOf = (entries: Json | undefined): number =>
  Array.isArray(entries) ? entries.length : /^\d+$/.test(String(entries)) ? Number(entries) : 0;
