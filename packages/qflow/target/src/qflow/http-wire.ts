import { MISMATCH } from '@qflow/core';
import { cidOf, type DocumentEntry, type Request } from '@qflow/engine';
import { proofFromJson, writeChange } from '@qflow/engine-host';
import { DISK_FULL } from '@qflow/plugin';
import { Pool } from 'undici';
import { hasEntry } from './documents.ts';
import { resultFromJson } from './http-result.ts';
import { NoSuchOperation } from './operations.ts';
import {
  type BlockQuestion,
  type BlockReply,
  type BroadcastQuestion,
  type BroadcastReply,
  type DocumentQuestion,
  type DocumentReply,
  type Failure,
  type HttpRequest,
  type HttpResponse,
  isPast,
  type Quarantined,
  quarantinedIn,
  type Reply,
  type Wire,
} from './wire.ts';

/** Keep-alive connections to the nodes of one cluster, shared by its clients. */
export interface Connections {
  /** A wire for one more client; `endpoints[index]` is a node's base address, null while it is down. */
  wire(endpoints: () => readonly (string | null)[]): Wire;
  /** To be called once for each wire. With the last one, every connection is closed. */
  release(): void;
}

const down = { kind: 'refused', reason: 'it is down' } as const;

export function createConnections(): Connections {
  const pools = new Map<string, Pool>();
  let wires = 0;

  function poolOf(endpoint: string): Pool {
    const known = pools.get(endpoint);
    if (known !== undefined) {
      return known;
    }
    const pool = new Pool(endpoint, { pipelining: 1, keepAliveTimeout: 30_000, headersTimeout: 0, bodyTimeout: 0 });
    pools.set(endpoint, pool);
    return pool;
  }

  /** A restarted node listens elsewhere: what was open to it before is of no use. */
  function forget(endpoints: readonly (string | null)[]): void {
    for (const [endpoint, pool] of pools) {
      if (!endpoints.includes(endpoint)) {
        pools.delete(endpoint);
        void pool.destroy();
      }
    }
  }

  return {
    wire(endpoints) {
      wires += 1;
      const present = (node: number): Pool | null => {
        const addresses = endpoints();
        const endpoint = addresses[node];
        if (endpoint === null || endpoint === undefined) {
          return null;
        }
        if (pools.size > addresses.length) {
          forget(addresses);
        }
        return poolOf(endpoint);
      };
      return {
        nodes: endpoints().length,
        nowMs: () => performance.now(),
        after(delayMs, action) {
          const timer = setTimeout(action, delayMs);
          return () => clearTimeout(timer);
        },
        async ask(node, request, { signal }) {
          const pool = present(node);
          return pool === null ? { ...down, forGood: false } : exchange(pool, request, signal);
        },
        async askDocument(node, question, signal) {
          const pool = present(node);
          return pool === null ? down : exchangeDocument(pool, question, signal);
        },
        async askBroadcast(node, question, signal) {
          const pool = present(node);
          return pool === null ? down : exchangeBroadcast(pool, question, signal);
        },
        async askBlock(node, question, signal) {
          const pool = present(node);
          return pool === null
            ? down
            : exchangeBytes(pool, `/api/v1/blocks/${question.block}`, question.content, signal);
        },
        async listPins(node, signal) {
          const pool = present(node);
          return pool === null ? down : exchangeBytes(pool, '/api/v1/pins', null, signal);
        },
        async http(node, request, signal) {
          const pool = present(node);
          return pool === null ? null : exchangeAsWritten(pool, request, signal).catch(() => null);
        },
        async askQuarantines(node, signal) {
          const pool = present(node);
          return pool === null ? null : exchangeQuarantines(pool, signal);
        },
      };
    },

    release() {
      wires -= 1;
      if (wires === 0) {
        forget([]);
      }
    },
  };
}

async function exchangeDocument(pool: Pool, question: DocumentQuestion, signal: AbortSignal): Promise<DocumentReply> {
  const { document, changes, needs } = question;
  if (needs !== undefined) {
    const found = await exchangeDocument(pool, { document, changes: null }, signal);
    if (found.kind !== 'done' || !hasEntry(found.entries ?? [], needs)) {
      return { kind: 'refused', reason: found.kind === 'done' ? MISMATCH : found.reason };
    }
  }
  const path = `/api/v1/documents/${encodeURIComponent(document)}`;
  const message: Message =
    changes === null ? { method: 'GET', path } : { method: 'POST', path, headers, body: JSON.stringify({ changes }) };
  try {
    const { statusCode, body } = await pool.request({ ...message, signal });
    return documentReplyOf(statusCode, await body.text(), changes === null);
  } catch (error) {
    return { kind: wasSent(error) ? 'unknown' : 'refused', reason: reasonOf(error) };
  }
}

function documentReplyOf(status: number, text: string, isRead: boolean): DocumentReply {
  try {
    const json = JSON.parse(text);
    if (status === 200) {
      return { kind: 'done', entries: isRead ? json.entries.map(entryOf) : null };
    }
    // A document without an entry does not exist yet.
    if (isRead && json.error.code === 'not-found') {
      return { kind: 'done', entries: [] };
    }
    return failureIn(json.error);
  } catch (error) {
    return { kind: 'unknown', reason: `malformed answer with status ${status}: ${(error as Error).message}` };
  }
}

const entryOf = ({ field, value }: DocumentEntry): DocumentEntry => ({ field: String(field), value: String(value) });

async function exchangeBroadcast(
  pool: Pool,
  question: BroadcastQuestion,
  signal: AbortSignal,
): Promise<BroadcastReply> {
  const path = '/api/v1/broadcast';
  const message: Message =
    question.broadcast === 'publish'
      ? { method: 'POST', path, headers, body: JSON.stringify({ payload: question.payload }) }
      : { method: 'GET', path: `${path}?after=${question.after}&limit=${question.atMost}` };
  try {
    const { statusCode, body } = await pool.request({ ...message, signal });
    return broadcastReplyOf(statusCode, await body.text());
  } catch (error) {
    return { kind: wasSent(error) ? 'unknown' : 'refused', reason: reasonOf(error) };
  }
}

function broadcastReplyOf(status: number, text: string): BroadcastReply {
  try {
    const json = JSON.parse(text);
    if (status === 200) {
      return { kind: 'done', events: json.events ?? [] };
    }
    return failureIn(json.error);
  } catch (error) {
    return { kind: 'unknown', reason: `malformed answer with status ${status}: ${(error as Error).message}` };
  }
}

async function exchangeBytes(
  pool: Pool,
  path: string,
  content: BlockQuestion['content'],
  signal: AbortSignal,
): Promise<BlockReply> {
  const message: Message =
    content === null
      ? { method: 'GET', path }
      : { method: 'PUT', path, headers: { 'content-type': 'application/octet-stream' }, body: content };
  try {
    const { statusCode, body } = await pool.request({ ...message, signal });
    const answer = await body.arrayBuffer();
    return statusCode === 200
      ? { kind: 'done', content: content === null ? new Uint8Array(answer) : null }
      : blockRefusal(statusCode, Buffer.from(answer).toString());
  } catch (error) {
    return { kind: wasSent(error) ? 'unknown' : 'refused', reason: reasonOf(error) };
  }
}

/** The checks of a full store have to tell a lack of disk space from other overload. */
const codeOf = (code: unknown, resource: unknown): string => (resource === 'disk' ? DISK_FULL : String(code));

function failureIn({ code, message, outcome, resource }: Readonly<Record<string, string>>): Failure {
  const kind = outcome === 'fail' ? 'refused' : 'unknown';
  return { kind, reason: `${code}: ${message}`, code: codeOf(code, resource) };
}

function blockRefusal(status: number, text: string): BlockReply {
  try {
    return failureIn(JSON.parse(text).error);
  } catch (error) {
    return { kind: 'unknown', reason: `malformed answer with status ${status}: ${(error as Error).message}` };
  }
}

async function exchangeQuarantines(pool: Pool, signal: AbortSignal): Promise<readonly Quarantined[] | null> {
  try {
    const { statusCode, body } = await pool.request({ method: 'GET', path: '/api/v1/seats', signal });
    const text = await body.text();
    return statusCode === 200 ? quarantinedIn(JSON.parse(text)) : null;
  } catch {
    return null;
  }
}

async function exchangeAsWritten(pool: Pool, request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
  const { method, path } = request;
  const body = request.body === null ? null : JSON.stringify(request.body);
  const response = await pool.request({ method, path, headers: { ...headers, ...request.headers }, body, signal });
  const text = await response.body.text();
  const isJson = String(response.headers['content-type']).includes('json');
  return { status: response.statusCode, body: isJson ? JSON.parse(text) : null };
}

async function exchange(pool: Pool, request: Request, signal: AbortSignal): Promise<Reply> {
  try {
    const { statusCode, body } = await pool.request({ ...messageOf(request), signal });
    return replyOf(statusCode, await body.text());
  } catch (error) {
    return wasSent(error)
      ? { kind: 'unknown', reason: reasonOf(error) }
      : { kind: 'refused', reason: reasonOf(error), forGood: false };
  }
}

const wasSent = (error: unknown): boolean => !neverSent.has((error as NodeJS.ErrnoException).code ?? '');

function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code ?? message ?? String(error);
}

/** Errors of a connection that never came to be. */
const neverSent: ReadonlySet<string> = new Set(['ECONNREFUSED', 'UND_ERR_CONNECT_TIMEOUT', 'EADDRNOTAVAIL']);

interface Message {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

const headers = { 'content-type': 'application/json' };

function messageOf({ operation, signature, ...named }: Request): Message {
  const signed = signature === undefined ? {} : { signature: Buffer.from(signature).toString('base64url') };
  const identity = { ...named, ...signed };
  const query = `?${Object.entries(identity)
    .map(([field, value]) => `${field}=${value}`)
    .join('&')}`;
  switch (operation.kind) {
    case 'read':
      return { method: 'GET', path: `${registerPath(operation.key)}${query}` };
    case 'write':
      return { method: 'PUT', path: registerPath(operation.key), headers, body: bodyOf({ value: operation.value }) };
    case 'guarded-write': {
      const { key, value, guard } = operation;
      return { method: 'PUT', path: registerPath(key), headers, body: bodyOf({ value, guard }) };
    }
    case 'compare-and-set': {
      const { expected, value } = operation;
      return {
        method: 'POST',
        path: `${registerPath(operation.key)}/compare-and-set`,
        headers,
        body: bodyOf({ expected, value }),
      };
    }
    case 'create-flow':
      return { method: 'POST', path: `/api/v1/flows${query}`, headers, body: JSON.stringify(operation.flow) };
    case 'start-flow': {
      const { flow, version, input, startedAtMs } = operation;
      const content = { input, startedAtMs, ...(version === null ? {} : { version }) };
      return {
        method: 'POST',
        path: `/api/v1/flows/${encodeURIComponent(flow)}/start`,
        headers,
        body: bodyOf(content),
      };
    }
    case 'publish-event': {
      const path = `/api/v1/events/${encodeURIComponent(operation.event)}`;
      return { method: 'POST', path, headers, body: bodyOf({ payload: operation.payload }) };
    }
    case 'read-together':
      return { method: 'POST', path: '/api/v1/transactions/read', headers, body: bodyOf({ keys: operation.keys }) };
    case 'transaction': {
      const { reads, changes } = operation;
      return { method: 'POST', path: '/api/v1/transactions', headers, body: bodyOf({ reads, changes }) };
    }
    case 'control-execution':
      return {
        method: 'POST',
        path: `/api/v1/executions/${operation.execution}/${operation.control}`,
        headers,
        body: bodyOf({}),
      };
    case 'read-execution':
      return { method: 'GET', path: `/api/v1/executions/${operation.execution}${query}` };
    case 'acquire-lock':
    case 'renew-lock':
    case 'release-lock': {
      const { kind, ...content } = operation;
      const path = `/api/v1/locks/${kind.slice(0, -'-lock'.length)}`;
      return { method: 'POST', path, headers, body: bodyOf(content) };
    }
    case 'approve': {
      const { change, seat, signature } = operation;
      const approval = { change: writeChange(change), seat, signature: Buffer.from(signature).toString('base64url') };
      return { method: 'POST', path: '/api/v1/seats/approvals', headers, body: bodyOf({ approval }) };
    }
    case 'pin': {
      const [root, ...others] = operation.blocks;
      if (others.length === 0) return { method: 'PUT', path: pinPath(root!.digest, operation.codec) + query };
      const blocks = operation.blocks.map(({ digest, size }) => ({ cid: cidOf(digest, operation.codec), size }));
      return { method: 'POST', path: '/api/v1/pins', headers, body: bodyOf({ blocks }) };
    }
    case 'unpin':
      return { method: 'DELETE', path: pinPath(operation.block) + query };
    default:
      throw new NoSuchOperation(`"${operation.kind}" is nothing that these clients ask for`);
  }

  function bodyOf(content: object): string {
    return JSON.stringify({ ...content, ...identity });
  }
}

const pinPath = (digest: Uint8Array, codec?: number): string => `/api/v1/pins/${cidOf(digest, codec)}`;
const registerPath = (key: string): string => `/api/v1/registers/${encodeURIComponent(key)}`;

function replyOf(status: number, text: string): Reply {
  let json: Readonly<Record<string, unknown>>;
  try {
    json = JSON.parse(text);
    if (status === 200) {
      return { kind: 'answer', result: resultFromJson(json), proof: proofFromJson(json.proof) };
    }
  } catch (error) {
    return { kind: 'unknown', reason: `malformed answer with status ${status}: ${(error as Error).message}` };
  }
  const { code, path, message, outcome, resource } = (json.error ?? {}) as Readonly<Record<string, unknown>>;
  const reason = `${code ?? status}${typeof message === 'string' ? `: ${message}` : ''}`;
  if (outcome !== 'fail') {
    return { kind: 'unknown', reason, code: String(code), isPast: isPast(code) };
  }
  // A node that is behind finds an expiry too far ahead that others take.
  const isWrong = code === 'bad-input' && path !== 'expiresAfterView';
  // A conflict is what the ledger has decided, and proves at every node.
  const forGood = code === 'expired' || code === 'conflict' || isWrong;
  return { kind: 'refused', reason, code: codeOf(code, resource), forGood };
}
