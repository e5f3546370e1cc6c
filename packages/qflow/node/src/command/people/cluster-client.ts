import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type IncomingMessage, request as requestPlainly } from 'node:http';
import { request as requestSecurely } from 'node:https';
import { buffer } from 'node:stream/consumers';
import * as z from 'zod';
import type { ErrorBody } from '../../api/api-error.ts';
import { exitCode } from '../exit-code.ts';

const errorBody: z.ZodType<ErrorBody> = z.looseObject({
  error: z.looseObject({ code: z.string(), message: z.string(), outcome: z.enum(['fail', 'info']) }),
});

/** What was asked did not come about, or nobody can tell: `error` is worded as a node words its own. */
export class NotDone extends Error {
  override readonly name = 'NotDone';
  readonly error: ErrorBody['error'];
  /** What the command ends with. */
  readonly exitCode: number;

  constructor(
    error: ErrorBody['error'],
    code: number = error.outcome === 'fail' ? exitCode.failed : exitCode.doubtful,
  ) {
    super(
      error.outcome === 'fail' ? error.message : `${error.message}: it may have happened, look before you repeat it`,
    );
    this.error = error;
    this.exitCode = code;
  }
}

/** The user asked for something that makes no sense; nothing has happened. */
export const misuse = (message: string): NotDone =>
  new NotDone({ code: 'bad-input', message, outcome: 'fail' }, exitCode.misuse);

/** Asks nodes over HTTP. */
export interface ClusterClient {
  /** @throws NotDone */
  get<Answer>(path: string, answer: z.ZodType<Answer>): Promise<Answer>;
  /**
   * Has the cluster do something, once, however many nodes hear of it: the request has a name. `what` is a definition in
   * YAML, or the fields of a body in JSON. @throws NotDone
   */
  order<Answer>(path: string, what: string | object, answer: z.ZodType<Answer>): Promise<Answer>;
  /** The same, of what the path alone says. @throws NotDone */
  change<Answer>(method: 'PUT' | 'DELETE', path: string, answer: z.ZodType<Answer>): Promise<Answer>;
  /** Has one node do something that may not be asked of another as well. @throws NotDone */
  post<Answer>(path: string, body: object, answer: z.ZodType<Answer>): Promise<Answer>;
  /** Hands in bytes whose path proves them, so that any node may take them, and several. @throws NotDone */
  put<Answer>(path: string, content: Uint8Array, answer: z.ZodType<Answer>): Promise<Answer>;
  /** What stands there, whatever it is. @throws NotDone */
  bytes(path: string): Promise<Uint8Array>;
}

/** A connection that was never made: the node has heard nothing. */
const neverHeard = new Set(['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ENOTFOUND', 'EAI_AGAIN']);

const health = z.looseObject({ expiresAfterView: z.number() });

/** Asks the first of these nodes that can be reached and can do it now. */
export function clusterClient(
  nodes: readonly URL[],
  { timeout: timeoutMs, token }: { readonly timeout: number; readonly token?: string | undefined },
): ClusterClient {
  const proof: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };

  /** `kind` says what becomes of a request that a node may have heard, but did not answer. */
  async function ask<Answer>(
    kind: 'read' | 'named' | 'single',
    path: string,
    schema: z.ZodType<Answer> | null,
    request: Asked,
    firstNode = 0,
  ): Promise<Answer> {
    const missed = new Map<string, string[]>();
    let doubtful: NotDone | undefined;
    let unable: NotDone | undefined;
    for (const { origin } of nodes.slice(firstNode)) {
      const headers = { ...request.headers, ...proof };
      const heard = await listen(origin + path, { ...request, headers }, timeoutMs);
      let problem: NotDone;
      if ('missed' in heard) {
        missed.set(heard.missed, [...(missed.get(heard.missed) ?? []), origin]);
        const outcome = kind === 'read' || neverHeard.has(heard.missed) ? 'fail' : 'info';
        problem = new NotDone({ code: 'no-answer', message: `no answer from ${origin} (${heard.missed})`, outcome });
      } else {
        if (heard.status < 400 && schema === null) {
          return heard.body as Answer;
        }
        const answer = (heard.status < 400 ? schema! : errorBody).safeParse(jsonIn(heard.body));
        if (!answer.success) {
          const message = `${origin} answered as no node does (status ${heard.status}): is it the API of a node?`;
          throw new NotDone({ code: 'no-node', message, outcome: kind === 'read' ? 'fail' : 'info' });
        }
        if (heard.status < 400) {
          return answer.data as Answer;
        }
        const { error } = answer.data as ErrorBody;
        problem = new NotDone(error, heard.status === 400 ? exitCode.misuse : undefined);
        // Of these alone another node may know better.
        if (error.outcome === 'fail' && heard.status !== 503) {
          throw problem;
        }
        unable = problem;
      }
      if (problem.error.outcome === 'info') {
        if (kind === 'single') {
          throw problem;
        }
        doubtful ??= problem;
      }
    }
    const reasons = [...missed].map(([reason, origins]) => `${origins.join(', ')}: ${reason}`).join('; ');
    const message = `no node can be reached: ${reasons}`;
    throw doubtful ?? unable ?? new NotDone({ code: 'unreachable', message, outcome: 'fail' });
  }

  const posted = (type: string, body: string): Asked => ({
    method: 'POST',
    body,
    headers: { 'content-type': type },
  });

  /** What tells a request from all others. */
  const newName = async () => {
    const healthFrom = (first: number) => ask('read', '/api/v1/system/health', health, { method: 'GET' }, first);
    let now = await healthFrom(0);
    // The view of a removed node is stale: a request would have expired already.
    for (let first = 1; now.status === 'removed' && first < nodes.length; first += 1) {
      now = await healthFrom(first);
    }
    return { client: `qflow-${randomUUID()}`, sequence: 0, expiresAfterView: now.expiresAfterView };
  };
  const named = async (path: string) => {
    const { client, sequence, expiresAfterView } = await newName();
    return `${path}?client=${client}&sequence=${sequence}&expiresAfterView=${expiresAfterView}`;
  };

  return {
    get: (path, answer) => ask('read', path, answer, { method: 'GET' }),
    async order(path, what, answer) {
      return typeof what === 'string'
        ? ask('named', await named(path), answer, posted('application/yaml', what))
        : ask('named', path, answer, posted('application/json', JSON.stringify({ ...what, ...(await newName()) })));
    },
    change: async (method, path, answer) => ask('named', await named(path), answer, { method }),
    put: (path, content, answer) =>
      ask('named', path, answer, {
        method: 'PUT',
        body: content,
        headers: { 'content-type': 'application/octet-stream' },
      }),
    bytes: (path) => ask<Uint8Array>('read', path, null, { method: 'GET' }),
    post: (path, body, answer) => ask('single', path, answer, posted('application/json', JSON.stringify(body))),
  };
}

interface Asked {
  readonly method: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

/** What came back, or why nothing did. To load `fetch` took a third of such a command's time. */
async function listen(
  url: string,
  { method, headers, body }: Asked,
  timeoutMs: number,
): Promise<{ readonly status: number; readonly body: Buffer } | { readonly missed: string }> {
  const request = url.startsWith('https:') ? requestSecurely : requestPlainly;
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), timeoutMs);
  try {
    const asked = request(url, { method, headers: { ...headers }, agent: false, signal: late.signal });
    asked.end(body);
    const [response] = (await once(asked, 'response')) as [IncomingMessage];
    return { status: response.statusCode ?? 0, body: await buffer(response) };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { missed: late.signal.aborted ? `no answer within ${timeoutMs} ms` : (code ?? message) };
  } finally {
    clearTimeout(timer);
  }
}

/** Undefined when it is none. */
function jsonIn(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString());
  } catch {
    return undefined;
  }
}
