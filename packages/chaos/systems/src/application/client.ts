import type { Json } from '@qflow/checkers';
import type { Client, Outcome } from '@qflow/core';
import { acknowledges, currentValuesIn, parseBody, reportsAbsence, reportsError } from '../http/envelope.ts';
import { type Answer, exchange } from '../http/exchange.ts';
import { captured, documentOf, leavesOf, valueAt } from '../http/fields.ts';
import { type Filling, fieldsIn, holesOf, requestFor } from '../http/request-template.ts';
import { briefOf, excerpt, failureOf, isGone, isSuccess, says } from '../http/responses.ts';
import type { Sender, Sent } from '../http/sender.ts';
import { notUnderstood } from '../system/understood.ts';
import { type Application, valueFor } from './application.ts';

/** The fields of each acknowledged write that later requests need, by key. The clients of one cluster share them. */
export type Ids = Map<string, Filling>;

/** A response as the history records it, or the placeholder that it has no field for. Null: it is an error. */
type Reading =
  | { readonly value: Json; readonly facts?: Readonly<Record<string, Json>> }
  | { readonly lacks: string }
  | null;

/**
 * Serves the operations on items: `write`, `read`, `count` (the request of `once`; its value is the URL of the service)
 * and `ping` (any response will do).
 */
export function itemClient(application: Application, ids: Ids, sender: Sender): Client {
  const { read, write, ready, promises } = application.requests;
  const ask = promises?.once?.ask;
  const needed = fieldsIn('write', [read, ask ?? read].flatMap(holesOf));

  function acknowledgement(response: Answer, key: string, value: Json): Reading {
    const isCreated =
      isSuccess(response) || ([302, 303].includes(response.status) && needed.includes('write.location'));
    const body = parseBody(response.text);
    if (!isCreated || !acknowledges(body, value)) return null;
    const fields = captured(response, needed);
    if (typeof fields === 'string') return reportsError(body) ? null : { lacks: fields };
    ids.set(key, fields);
    return { value, facts: fields };
  }

  return {
    async apply({ f, key = '', value }, withinMs) {
      const filling = { key, value: f === 'write' ? String(value) : valueFor(key, 1), ...ids.get(key) };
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
function outcomeOf(
  { request, answer, node }: Sent,
  unsure: 'info' | 'fail',
  read: (response: Answer) => Reading,
): Outcome {
  const line = `${request.method} ${request.path} ${excerpt(request.body?.text ?? '')}`.trim();
  const exchanged: NonNullable<Outcome['exchange']> =
    answer.came === 'answer'
      ? { request: line, response: briefOf(answer), status: answer.status }
      : { request: line, response: answer.why, isSent: answer.came !== 'refusal' };
  const reading = answer.came === 'answer' ? read(answer) : null;
  if (reading === null) return { ...failureOf('application', answer, request, unsure), node, exchange: exchanged };
  if ('value' in reading)
    return { type: 'ok', value: reading.value, node, exchange: { ...exchanged, ...reading.facts } };
  const failure = notUnderstood(`a write got ${exchanged.response}, which has nothing for {${reading.lacks}}`);
  return { type: 'info', ...failure, node, exchange: { ...exchanged, ...reading } };
}

/** The item's value anywhere in the response, or null while there is none. */
function found(application: Application, response: Answer, key: string): Reading {
  const { read, write, nothing, promises: { becomes, once } = {} } = application.requests;
  const { text } = response;
  if (isGone(response)) return write !== undefined || holesOf(read).includes('key') ? { value: null } : null;
  const saysNothing = says('application', response, nothing);
  if (!isSuccess(response)) return saysNothing ? { value: null } : null;

  const document = documentOf(text);
  const valuesIn = (part: string) =>
    [valueFor(key, 2), valueFor(key, 1)].filter((one) => part.toLowerCase().includes(one));
  // A value with a flipped bit is wrong data, which tells more than a missing item.
  const [value = new RegExp(`${key}[a-uw-z][12]`).exec(text)?.[0]] = currentValuesIn(text, valuesIn);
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
