import type { Json } from '@qflow/checkers';
import type { Client, Outcome } from '@qflow/core';
import { currentValuesIn, parseBody, reportsAbsence, reportsError } from '../http/envelope.ts';
import { type Answer, exchange } from '../http/exchange.ts';
import { captured, documentOf, leavesOf, valueAt } from '../http/fields.ts';
import { type Filling, fieldsIn, holesOf, requestFor } from '../http/request-template.ts';
import type { Sender, Sent } from '../http/sender.ts';
import { NOT_UNDERSTOOD } from '../system/understood.ts';
import { type Application, valueFor } from './application.ts';

/** The fields of each acknowledged write that later requests need, by key. The clients of one cluster share them. */
export type Ids = Map<string, Filling>;

/** A response as the history records it. Null: it is an error. */
type Reading = { readonly value: Json; readonly facts?: Readonly<Record<string, Json>> } | Outcome | null;

const EXCERPT_LENGTH = 200;
const isSuccess = ({ status }: Answer): boolean => status >= 200 && status < 300;
const isGone = ({ status }: Answer): boolean => status === 404 || status === 410;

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
    if (!isCreated || reportsError(parseBody(response.text))) return null;
    const fields = captured(response, needed);
    if (typeof fields === 'string') {
      return {
        type: 'info',
        error: `${NOT_UNDERSTOOD}: a write got ${shown(response)}, which has nothing for {${fields}}`,
      };
    }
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
  if (answer.came !== 'answer') {
    const isSent = answer.came !== 'refusal';
    return {
      type: isSent ? unsure : 'fail',
      error: answer.why,
      node,
      exchange: { request: line, response: answer.why, isSent },
    };
  }
  const { status } = answer;
  const exchanged = { request: line, response: shown(answer), status };
  const reading = read(answer) ?? {
    type: status === 401 || status === 429 ? 'fail' : unsure,
    error: exchanged.response,
  };
  if ('type' in reading) return { ...reading, node, exchange: exchanged };
  return { type: 'ok', value: reading.value, node, exchange: { ...exchanged, ...reading.facts } };
}

/** The item's value anywhere in the response, or null while there is none. */
function found(application: Application, response: Answer, key: string): Reading {
  const { read, write, nothing, promises: { becomes, once } = {} } = application.requests;
  const { text, status } = response;
  if (isGone(response)) return write !== undefined || holesOf(read).includes('key') ? { value: null } : null;
  const saysNothing = nothing !== undefined && status < 500 && status !== 429 && text.includes(nothing);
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

const shown = ({ status, location, text }: Answer): string =>
  `${status}${location === undefined ? '' : ` (location: ${location})`} ${excerpt(text)}`.trim();

function excerpt(text: string): string {
  const prose = /^\s*<(!doctype|html)/i.test(text) ? text.replace(/<[^<>]*>|&nbsp;/g, ' ') : text;
  const plain = prose.replace(/[\s\p{Cc}]+/gu, ' ').trim();
  return plain.length > EXCERPT_LENGTH ? `${plain.slice(0, EXCERPT_LENGTH)}…` : plain;
}
