import type { Client, Outcome, PlannedOperation } from '@qflow/core';
import type { Naming } from '../system/naming.ts';
import type { Transcribed } from '../system/preflight.ts';
import type { Conventions } from './conventions.ts';
import type { Elements } from './elements.ts';
import { type Route, serversInTurn } from './in-turn.ts';
import type { RequestTemplate } from './request-template.ts';
import { type Mismatch, outcomeOfCas, outcomeOfRead, outcomeOfWrite, transcriptOf } from './responses.ts';
import { exchangeOf, type SenderOptions, type Sent, sender } from './sender.ts';

/** How a system is asked, by the names of operations. */
export interface HttpTemplates {
  readonly read: RequestTemplate;
  readonly write?: RequestTemplate | undefined;
  readonly cas?: RequestTemplate | undefined;
}

export interface HttpClientOptions extends SenderOptions {
  readonly templates: HttpTemplates;
  readonly naming: Pick<Naming, 'valuesIn'>;
  readonly elements: Elements;
  readonly conventions?: Conventions | undefined;
  /** Part of the response to a cas where another value is there. */
  readonly mismatch?: Mismatch | undefined;
}

/** Speaks HTTP by templates. */
export function httpClient(
  { templates, naming, elements, conventions, mismatch, ...options }: HttpClientOptions,
  request: Route,
): Client {
  const { send, close } = sender(options, request);
  const closing = new AbortController();

  async function read(key: string, withinMs: number): Promise<Transcribed> {
    const sent = await send(templates.read, { key }, withinMs);
    return transcribed(outcomeOfRead(sent.answer, sent.request, naming.valuesIn, conventions), sent);
  }

  async function readSet(set: string, withinMs: number): Promise<Transcribed> {
    let last: Transcribed | undefined;
    const readOne = async (key: string): Promise<Transcribed> => {
      last = await read(key, withinMs);
      return last;
    };
    const whole = await elements.read(set, readOne, withinMs, closing.signal);
    return { node: serversInTurn(request)[0]!.name, transcript: last?.transcript ?? '', ...whole };
  }

  async function write({ f, key = '', value }: PlannedOperation, withinMs: number): Promise<Transcribed> {
    const isGuarded = f === 'cas';
    const template = isGuarded ? templates.cas : templates.write;
    if (template === undefined) return { type: 'fail', error: `the target does not say how to ${f}`, cause: 'other' };
    const [expected, written] = (Array.isArray(value) ? value : [null, value]) as readonly (string | null)[];
    const filling = { key, value: written ?? null, expected: expected ?? null };
    const sent = await send(template, filling, withinMs);
    const { request: plain, answer } = sent;
    const outcome = isGuarded
      ? outcomeOfCas(answer, plain, [expected ?? null, written ?? null], mismatch, conventions)
      : outcomeOfWrite(answer, plain, value, conventions);
    return transcribed(outcome, sent);
  }

  return {
    async apply({ f, key = '', value }, withinMs) {
      if (f === 'add') return write({ f: 'write', key: elements.add(key, String(value)), value }, withinMs);
      if (f !== 'read') return write({ f, key, value }, withinMs);
      return elements.has(key) ? readSet(key, withinMs) : read(key, withinMs);
    },
    close() {
      closing.abort();
      close();
    },
  };
}

const transcribed = (outcome: Outcome, sent: Sent): Transcribed => ({
  ...outcome,
  ...(sent.loginStatus !== undefined && { exchange: exchangeOf(sent) }),
  node: sent.node,
  transcript: transcriptOf(sent.answer, sent.request),
});
