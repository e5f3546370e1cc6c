import type { Json } from '@qflow/checkers';
import { type Client, type ClientRequest, MISMATCH, type Outcome } from '@qflow/core';
import { ConnectionPool, type Exchange } from '../http/exchange.ts';
import { askInTurn } from '../http/in-turn.ts';
import { elementOrMisplaced } from '../misplaced.ts';

export interface EtcdClientOptions {
  /** Answered by the node that is asked from what it has, be it old. */
  readonly readsAreSerializable: boolean;
}

const encoded = (text: string): string => Buffer.from(text).toString('base64');
const decoded = (text: unknown): string => Buffer.from(String(text), 'base64').toString();

/** A request to etcd's JSON gateway. */
export const toGateway = (path: string, body: object) => ({
  method: 'POST',
  path: `/v3/${path}`,
  body: { type: 'application/json', text: JSON.stringify(body) },
});

/** Speaks to etcd over its JSON gateway, where keys and values are in base64. Elements of a set are keys below that of the set. */
export function etcdClient({ readsAreSerializable }: EtcdClientOptions, request: Omit<ClientRequest, 'name'>): Client {
  const pool = new ConnectionPool();

  async function ask(
    path: string,
    body: object,
    withinMs: number,
    understand: (said: Said) => Outcome,
    isRead = false,
  ) {
    const { answer, node } = await askInTurn(request, toGateway(path, body), withinMs, { pool });
    return { ...outcomeOf(answer, understand, isRead), node };
  }

  const range = (key: string, more: object): object => ({
    key: encoded(key),
    serializable: readsAreSerializable,
    ...more,
  });
  const put = (key: string, value: string): object => ({ key: encoded(key), value: encoded(value) });

  return {
    apply({ f, key = '', value }, withinMs) {
      switch (f) {
        case 'read':
          // Its own key, or else those below it: a set has no value of its own.
          return ask(
            'kv/range',
            range(key, { rangeEnd: encoded(`${key}0`) }),
            withinMs,
            (said) => readOf(said, key),
            true,
          );
        case 'write':
          return ask('kv/put', put(key, String(value)), withinMs, () => ({ type: 'ok', value }));
        case 'add':
          return ask('kv/put', put(`${key}/${value}`, String(value)), withinMs, () => ({ type: 'ok', value }));
        case 'cas': {
          const [expected = null, written = null] = value as readonly Json[];
          const swap = { compare: [compare(key, expected)], success: [{ requestPut: put(key, String(written)) }] };
          return ask('kv/txn', swap, withinMs, ({ succeeded }) =>
            succeeded === true ? { type: 'ok', value } : { type: 'fail', error: MISMATCH },
          );
        }
        default:
          return Promise.resolve({ type: 'fail', error: `this client knows no "${f}"` });
      }
    },
    close: () => pool.close(),
  };
}

interface Said {
  readonly succeeded?: boolean;
  readonly kvs?: readonly { readonly key: string; readonly value: string }[];
}

function readOf({ kvs = [] }: Said, key: string): Outcome {
  const own = kvs.find((one) => decoded(one.key) === key);
  if (own !== undefined) return { type: 'ok', value: decoded(own.value) };
  const elements = kvs.map((one) => elementOrMisplaced(decoded(one.key).slice(key.length + 1), decoded(one.value)));
  return { type: 'ok', value: elements.length === 0 ? null : elements };
}

/** A key that nobody wrote has never been created. */
const compare = (key: string, expected: Json): object =>
  expected === null
    ? { key: encoded(key), target: 'CREATE', createRevision: '0' }
    : { key: encoded(key), target: 'VALUE', value: encoded(String(expected)) };

/** An error of the gateway comes after the request was handed on: it may have taken effect, or may yet. */
function outcomeOf(answer: Exchange, understand: (said: Said) => Outcome, isRead: boolean): Outcome {
  const unknown = isRead ? 'fail' : 'info';
  if (answer.came === 'refusal') return { type: 'fail', error: answer.why };
  if (answer.came === 'silence') return { type: unknown, error: answer.why };
  if (answer.status !== 200)
    return { type: unknown, error: errorIn(answer.text) ?? `${answer.status} ${answer.reason}` };
  return understand(JSON.parse(answer.text) as Said);
}

function errorIn(text: string): string | undefined {
  try {
    // Since etcd 3.6 an error has only a message.
    const { error, message } = JSON.parse(text) as { readonly error?: string; readonly message?: string };
    return error ?? message;
  } catch {
    return undefined;
  }
}
