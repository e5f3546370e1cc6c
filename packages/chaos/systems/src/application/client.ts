import type { Client, Outcome, PlannedOperation } from '@qflow/core';
import { reportsError } from '../http/envelope.ts';
import { type Answer, exchange } from '../http/exchange.ts';
import { captured, documentOf } from '../http/fields.ts';
import { placeholdersOf } from '../http/request-rules.ts';
import { type Filling, fieldsIn, requestFor } from '../http/request-template.ts';
import { failureOf, refusal } from '../http/responses.ts';
import { exchangeOf, type Sender, type Sent } from '../http/sender.ts';
import { notUnderstood } from '../system/understood.ts';
import { type Application, isWrite, operationNamed, readsOf, valueFor } from './application.ts';
import { type ItemOperation, isSent } from './operations.ts';
import { countIn, pageIn, type Reading, valueIn } from './readings.ts';
import type { Item, Written } from './written.ts';

/** `lacks`: the placeholder that the response has no field for. `isUsual`: no response ever had one. */
type Acknowledgement = Reading | 'refused' | { readonly lacks: string; readonly isUsual: boolean };

/**
 * Serves the requests on items: a write by the name of its operation, `read`, `count` (the request of `once`) and `ping` (any
 * response will do). The value of a read or a count may have `of`, the operation; `url`, the address of the service that counts;
 * and `like`, a key whose fields stand in for those of an item that nobody has written.
 */
export function itemClient(application: Application, written: Written, sender: Sender): Client {
  const { requests, holds } = application;
  // Most clients are made for a single read.
  let wanted: readonly string[] | undefined;

  /** The item's fields, with the `{key}`, `{value}` and `{uuid}` of one of its operations. */
  function fillingOf(key: string, { fields }: Item, name: string): Filling {
    const defaults = { key, value: valueFor(key, 1), uuid: written.uuidOf(key) };
    const own = Object.entries(defaults).map(([hole, value]) => [hole, fields[`${name}:${hole}`] ?? value]);
    return { ...fields, ...Object.fromEntries(own) };
  }

  async function write(
    { name, write: template, conventions }: ItemOperation,
    key: string,
    value: string,
    withinMs: number,
  ) {
    const item = written.begin(key);
    const isRepeat = item.values.some((one) => one.value === value);
    // Each operation has ids of its own, so that an idempotency key does not drop the next write of the item.
    const id = item.fields[`${name}:key`] ?? (value === valueFor(key, 1) ? key : `${key}${value.at(-1)}`);
    const own = Object.entries({ key: id, value, uuid: written.uuidOf(String(id)) });
    item.fields = { ...item.fields, ...Object.fromEntries(own.map(([hole, one]) => [`${name}:${hole}`, one])) };
    item.values.push({ operation: name, value });
    wanted ??= placeholdersOf(requests);
    const needed = fieldsIn(name, wanted);

    function acknowledgement(response: Answer): Acknowledgement {
      if (conventions.refuses(response)) return 'refused';
      if (!conventions.acknowledges(response, value, needed.includes(`${name}.location`))) return null;
      const body = documentOf(response.text);
      const found = needed.map((hole) => {
        const fields = captured(response, [hole], conventions.nonBooleans);
        const isOurs = isSent(hole) && (typeof fields === 'string' || typeof fields[hole] === 'boolean');
        return isOurs ? { [hole]: item.fields[hole.replace('.', ':')]! } : fields;
      });
      const lacking = found.find((one) => typeof one === 'string');
      // The response to a duplicate may be no more than "done already".
      if (lacking !== undefined && isRepeat) return { value, facts: lacking in item.fields ? {} : { isUnnamed: true } };
      if (lacking !== undefined)
        return reportsError(body) ? null : { lacks: lacking, isUsual: !written.wasAcknowledged(name) };
      const fields: Filling = Object.assign({}, ...found);
      item.fields = { ...item.fields, ...fields };
      const lacks = isRepeat ? undefined : written.lackIn(name, response.status, body);
      const sent = item.values.map((one) => one.value);
      const shows = sent.length > 1 ? sent.filter((one) => response.text.toLowerCase().includes(one)) : [];
      return { value, facts: { ...fields, ...(lacks !== undefined && { lacks }), ...(shows.length > 0 && { shows }) } };
    }

    return outcomeOf(
      await sender.send(template, fillingOf(key, item, name), withinMs, holds.get(key)),
      'info',
      acknowledgement,
    );
  }

  function itemLike(other: string, key: string): Item {
    const { fields, values } = written.item(other);
    const moved = (text: string): string => text.replaceAll(other, key);
    return {
      fields: Object.fromEntries(
        Object.entries(fields).map(([name, one]) => [name, typeof one === 'string' ? moved(one) : one]),
      ),
      values: values.map(({ operation, value }) => ({ operation, value: moved(value) })),
    };
  }

  async function read({ f, key = '', value }: PlannedOperation, withinMs: number): Promise<Outcome> {
    const { like, url } = Object(value);
    const item = like === undefined ? written.item(key) : itemLike(like, key);
    const operation = operationNamed(application, readsOf(value));
    if (operation === undefined) {
      const sent = await sender.send(requests.read!, fillingOf(key, item, ''), withinMs, holds.get(key));
      return outcomeOf(sent, 'fail', (response) => pageIn(requests, response));
    }
    if (f === 'read') {
      const sent = await sender.send(
        operation.read!,
        fillingOf(key, item, operation.subject),
        withinMs,
        holds.get(key),
      );
      return outcomeOf(sent, 'fail', (response) => valueIn(application, operation, response, { key, ...item }));
    }
    const ask = operation.once!.ask!;
    const filling = fillingOf(key, item, operation.name);
    const request = requestFor(ask, filling);
    // Another service gets none of the server's credentials.
    const sent =
      ask.service === undefined || application.services[0]?.name === ask.service
        ? await sender.send(ask, filling, withinMs)
        : { request, node: ask.service, answer: await exchange(String(url), request, withinMs) };
    const mark = application.operations.length === 1 ? key : String(filling.value);
    return outcomeOf(sent, 'fail', (response) => countIn(application, operation, response, mark));
  }

  return {
    async apply(planned, withinMs) {
      const { f, key = '', value } = planned;
      if (f === 'ping') {
        const sent = await sender.send(requests.ready ?? { method: 'GET', path: '/' }, {}, withinMs);
        return outcomeOf(sent, 'fail', () => ({ value: null }));
      }
      const operation = isWrite(planned) ? operationNamed(application, f) : undefined;
      return operation === undefined ? read(planned, withinMs) : write(operation, key, String(value), withinMs);
    },
    close: () => sender.close(),
  };
}

/** @param unsure the outcome of a request that may have arrived */
function outcomeOf(sent: Sent, unsure: 'info' | 'fail', read: (response: Answer) => Acknowledgement): Outcome {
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
