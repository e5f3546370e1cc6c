import type { Client, PlannedOperation } from '@qflow/core';
import type { Naming } from '../naming.ts';
import type { Transcribed } from '../read-back.ts';
import { outcomeOfCas, outcomeOfRead, outcomeOfWrite, transcriptOf } from './answers.ts';
import type { Elements } from './elements.ts';
import { ConnectionPool, type Exchange, exchange } from './exchange.ts';
import { type Asked, askInTurn, type Route, serversInTurn } from './in-turn.ts';
import type { Called } from './leader.ts';
import { redirectOf } from './redirect.ts';
import { type PlainRequest, type RequestTemplate, requestFor } from './request-template.ts';
import type { Tls } from './tls.ts';

/** How a system is asked, by the names of operations. */
export interface HttpTemplates {
  readonly read: RequestTemplate;
  readonly write: RequestTemplate;
  readonly cas?: RequestTemplate | undefined;
}

export interface HttpClientOptions {
  readonly templates: HttpTemplates;
  readonly headers: Readonly<Record<string, string>>;
  readonly naming: Pick<Naming, 'valuesIn'>;
  readonly elements: Elements;
  /** What stands in an answer where there is nothing. */
  readonly nothing?: string | undefined;
  /** Part of the response to a cas where another value is there. */
  readonly mismatch?: string | undefined;
  readonly tls?: Tls | undefined;
  /** How nodes are called where one sends a client to another. */
  called(): readonly Called[];
}

/** One that is sent on and on is told nothing. */
const MOST_REDIRECTS = 3;

/** Speaks HTTP by templates. */
export function httpClient(
  { templates, headers, naming, elements, called, nothing, mismatch, tls }: HttpClientOptions,
  request: Route,
): Client {
  const pool = new ConnectionPool();
  const options = { headers, tls, pool };
  const closing = new AbortController();

  async function ask(plain: PlainRequest, withinMs: number): Promise<Asked> {
    const endMs = performance.now() + withinMs;
    let asked = await askInTurn(request, plain, withinMs, options);
    for (let time = 0; time < MOST_REDIRECTS; time++) {
      const redirect = redirectOf(asked, plain, called());
      if (redirect === null) break;
      const { to: node } = redirect;
      const base = request.endpoints()[serversInTurn(request).find(({ name }) => name === node)?.index ?? -1];
      const answer: Exchange =
        base === null || base === undefined
          ? { came: 'refusal', why: `${node} is down, and was named as the one to ask` }
          : await exchange(new URL('/', base).href, redirect.request, Math.max(1, endMs - performance.now()), options);
      asked = { answer, node };
    }
    return asked;
  }

  async function read(key: string, withinMs: number): Promise<Transcribed> {
    const plain = requestFor(templates.read, { key });
    const { answer, node } = await ask(plain, withinMs);
    return { ...outcomeOfRead(answer, plain, naming.valuesIn, nothing), node, transcript: transcriptOf(answer, plain) };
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
    if (template === undefined) return { type: 'fail', error: `the target does not say how to ${f}` };
    const [expected, written] = (Array.isArray(value) ? value : [null, value]) as readonly (string | null)[];
    const plain = requestFor(template, { key, value: written ?? null, expected: expected ?? null });
    const { answer, node } = await ask(plain, withinMs);
    const outcome = isGuarded
      ? outcomeOfCas(answer, plain, [expected ?? null, written ?? null], mismatch)
      : outcomeOfWrite(answer, plain, value);
    return { ...outcome, node, transcript: transcriptOf(answer, plain) };
  }

  return {
    async apply({ f, key = '', value }, withinMs) {
      if (f === 'add') return write({ f: 'write', key: elements.add(key, String(value)), value }, withinMs);
      if (f !== 'read') return write({ f, key, value }, withinMs);
      return elements.has(key) ? readSet(key, withinMs) : read(key, withinMs);
    },
    close() {
      closing.abort();
      pool.close();
    },
  };
}
