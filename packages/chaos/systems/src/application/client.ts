import type { Json } from '@qflow/checkers';
import type { Client, Outcome } from '@qflow/core';
import { reportsAbsence, reportsError } from '../http/envelope.ts';
import { type Answer, exchange } from '../http/exchange.ts';
import { captured, documentOf, leavesOf, valueAt } from '../http/fields.ts';
import { type Filling, fieldsIn, holesOf, requestFor } from '../http/request-template.ts';
import { failureOf, isGone, isSuccess, refusal, says } from '../http/responses.ts';
import { exchangeOf, type Sender, type Sent } from '../http/sender.ts';
import { notUnderstood } from '../system/understood.ts';
import { type Application, valueFor } from './application.ts';
import type { Written } from './written.ts';

/**
 * A response as the history records it, or the placeholder that it has no field for, and whether any response ever had one.
 * Null: it is an error.
 */
type Reading =
  | { readonly value: Json; readonly facts?: Readonly<Record<string, Json>> }
  | { readonly lacks: string; readonly isUsual: boolean }
  | 'refused'
  | null;

/**
 * Serves the operations on items: `write`, `read`, `count` (the request of `once`; its value is the URL of the service)
 * and `ping` (any response will do). A `read` with a key as its value asks for its own item as if it were that one.
 */
export function itemClient(application: Application, written: Written, sender: Sender): Client {
  const { requests, conventions } = application;
  const { read, write, ready, promises } = requests;
  const ask = promises?.once?.ask;
  const needed = fieldsIn('write', [read, ask ?? read].flatMap(holesOf));

  function acknowledgement(response: Answer, key: string, value: Json): Reading {
    if (conventions.refuses(response)) return 'refused';
    const isCreated =
      isSuccess(response) || ([302, 303].includes(response.status) && needed.includes('write.location'));
    if (!isCreated || !conventions.acknowledges(response, value)) return null;
    const body = documentOf(response.text);
    const fields = captured(response, needed);
    if (typeof fields === 'string')
      return reportsError(body) ? null : { lacks: fields, isUsual: written.fields.size === 0 };
    written.fields.set(key, fields);
    const lacks = written.lackIn(response.status, body);
    return { value, facts: lacks === undefined ? fields : { ...fields, lacks } };
  }

  function fieldsLike(other: string, key: string): Filling {
    const fields = Object.entries(written.fields.get(other) ?? {});
    return Object.fromEntries(
      fields.map(([name, one]) => [name, typeof one === 'string' ? one.replaceAll(other, key) : one]),
    );
  }

  return {
    async apply({ f, key = '', value }, withinMs) {
      const fields = f === 'read' && typeof value === 'string' ? fieldsLike(value, key) : written.fields.get(key);
      const filling = { key, value: f === 'write' ? String(value) : valueFor(key, 1), ...fields };
      const hold = application.holds.get(key);
      if (f === 'write' && write !== undefined) {
        const sent = await sender.send(write, filling, withinMs, hold);
        return outcomeOf(sent, 'info', (response) => acknowledgement(response, key, value));
      }
      if (f === 'count' && ask !== undefined) {
        const request = requestFor(ask, filling);
        // Another service gets none of the server's credentials.
        const sent =
          ask.service === undefined || application.services[0]?.name === ask.service
            ? await sender.send(ask, filling, withinMs)
            : { request, node: ask.service, answer: await exchange(String(value), request, withinMs) };
        return outcomeOf(sent, 'fail', (response) => counted(application, response, key));
      }
      if (f === 'ping') {
        return outcomeOf(await sender.send(ready ?? { method: 'GET', path: '/' }, {}, withinMs), 'fail', () => ({
          value: null,
        }));
      }
      return outcomeOf(await sender.send(read, filling, withinMs, hold), 'fail', (response) =>
        found(application, response, key),
      );
    },
    close: () => sender.close(),
  };
}

/** @param unsure the outcome of a request that may have arrived */
function outcomeOf(sent: Sent, unsure: 'info' | 'fail', read: (response: Answer) => Reading): Outcome {
  const { request, answer, node } = sent;
  const exchange = exchangeOf(sent);
  const reading = answer.came === 'answer' ? read(answer) : null;
  if (reading === null) return { ...failureOf('application', answer, request, unsure), node, exchange };
  if (reading === 'refused') return { ...refusal, node, exchange };
  if ('value' in reading)
    return { type: 'ok', value: reading.value, node, exchange: { ...exchange, ...reading.facts } };
  const { lacks, isUsual } = reading;
  const error = `a write got ${exchange.response}, which has nothing for {${lacks}}`;
  const failure = isUsual ? notUnderstood(error) : ({ error, cause: 'status' } as const);
  return { type: 'info', ...failure, node, exchange: { ...exchange, lacks } };
}

/** The item's value in the response, or null while there is none. */
function found({ requests, conventions }: Application, response: Answer, key: string): Reading {
  const { read, write, nothing, promises: { becomes, once } = {} } = requests;
  if (isGone(response)) return write !== undefined || holesOf(read).includes('key') ? { value: null } : null;
  const saysNothing = says('application', response, nothing);
  if (!isSuccess(response)) return saysNothing ? { value: null } : null;

  const document = documentOf(response.text);
  const valuesIn = (part: string): readonly string[] => {
    const whole = [valueFor(key, 2), valueFor(key, 1)].filter((one) => part.toLowerCase().includes(one));
    // A value with a flipped bit is wrong data, which tells more than a missing item.
    return whole.length > 0 ? whole : (new RegExp(`${key}[a-uw-z][12]`).exec(part) ?? []);
  };
  const [value] = conventions.valuesIn(response, valuesIn);
  if (value === undefined)
    return saysNothing || reportsAbsence(document) || !reportsError(document) ? { value: null } : null;

  const fields = leavesOf((becomes ?? {}) as Json).map(([path]) => [path, valueAt(document, path) ?? null]);
  const facts = {
    ...(becomes === undefined ? {} : { fields: Object.fromEntries(fields) }),
    ...(once === undefined || once.ask !== undefined ? {} : { count: sizeOf(valueAt(document, once.count)) }),
  };
  return { value, facts };
}

function counted({ requests }: Application, response: Answer, key: string): Reading {
  const { ask, count: path } = requests.promises!.once!;
  if (isGone(response)) return { value: 0, facts: { count: 0 } };
  const document = documentOf(response.text);
  const entries = valueAt(document, path);
  if (!isSuccess(response) || (entries === undefined && reportsError(document))) return null;
  // A request that names no item lists the entries of all.
  const isShared = holesOf(ask!).every((name) => name.startsWith('login.'));
  const count = isShared
    ? [entries ?? []].flat().filter((entry) => JSON.stringify(entry).includes(key)).length
    : sizeOf(entries);
  return { value: count, facts: { count } };
}

/** PostgreSQL's drivers return a count as a string. */
const sizeOf = (entries: Json | undefined): number =>
  Array.isArray(entries) ? entries.length : /^\d+$/.test(String(entries)) ? Number(entries) : 0;
