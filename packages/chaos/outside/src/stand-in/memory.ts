import { createHash } from 'node:crypto';
import { isIdempotencyField, isIdempotencyHeader, keyAmong } from '@qflow/protocols';
import { Mirror, type RowChange } from '@qflow/protocols/readers';
import { type Answer, CALL_HEADER, type Call, jsonAnswer, parametersOf } from './call.ts';

/** For each table. Only a load gets so far, and it repeats a key soon or never. */
const MOST_ROWS = 20_000;

// Keys behave as https://docs.stripe.com/api/idempotent_requests and https://docs.stripe.com/error-low-level describe.
const OTHER_PARAMETERS = jsonAnswer(400, {
  error: { type: 'idempotency_error', message: 'This idempotency key was first used with other parameters.' },
});
const KEY_IN_USE = jsonAnswer(409, {
  error: {
    type: 'idempotency_error',
    code: 'idempotency_key_in_use',
    message: 'The first request with this idempotency key is still under way.',
  },
});
/** Validation, login, a conflict, a rate limit or a gateway has stopped the request before its endpoint ran. */
const NOT_CARRIED_OUT = [400, 401, 403, 409, 422, 429, 502, 503, 504];

/** The first request with a key. */
interface FirstUse {
  readonly digest: string;
  readonly answer: Answer;
  readonly callId: string;
}

function keyOf(call: Call): string | undefined {
  if (call.method === 'DELETE') return undefined;
  const key = keyAmong(call.headers, isIdempotencyHeader) ?? keyAmong(parametersOf(call), isIdempotencyField);
  return key ? `${call.url.origin} ${key}` : undefined;
}

/** The order of the fields and the boundary of a form mean nothing. */
function digestOf(call: Call): string {
  const parameters = parametersOf(call);
  const sorted = (_: string, value: unknown) =>
    typeof value === 'object' && value !== null
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value;
  return createHash('sha256')
    .update(`${call.method} ${call.url.pathname}`)
    .update(Object.keys(parameters).length > 0 ? JSON.stringify(parameters, sorted) : call.body)
    .digest('base64');
}

/** The state of the providers. It has rows as a store has, so a rewind takes it back. */
export class Memory {
  /** The ids of the calls whose callers still wait. A proxy that holds an answer stands for a provider that is still at work. */
  readonly underWay = new Set<string>();
  #mirror = new Mirror();

  /** The number of recordings so far. */
  get position(): number {
    return this.#get<number>('position', '') ?? 0;
  }

  set position(count: number) {
    this.#set('position', '', count);
  }

  /** The first answer for a known idempotency key, or the refusal of a concurrent request or of other parameters. */
  answerByKey(call: Call): Answer | undefined {
    const { digest, answer, callId = '' } = this.#get<FirstUse>('keys', keyOf(call) ?? '') ?? {};
    if (answer === undefined) return undefined;
    if (this.underWay.has(callId)) return KEY_IN_USE;
    if (digest !== digestOf(call)) return OTHER_PARAMETERS;
    return { ...answer, headers: { ...answer.headers, 'idempotent-replayed': 'true' } };
  }

  /** An error, such as a declined payment or a 500, uses its key up. A request that was not carried out does not. */
  useKey(call: Call, answer: Answer): void {
    const key = keyOf(call);
    if (key === undefined || NOT_CARRIED_OUT.includes(answer.status)) return;
    const callId = String(call.headers[CALL_HEADER]);
    this.#set('keys', key, { digest: digestOf(call), answer, callId } satisfies FirstUse);
  }

  result(path: string): Answer | undefined {
    return this.#get('results', path);
  }

  setResult(path: string, answer: Answer): void {
    this.#set('results', path, answer);
  }

  /** Since the last call. */
  changes(): readonly RowChange[] {
    const changes = this.#mirror.changes();
    this.#mirror.forgetChanges();
    return changes;
  }

  restore(changes: readonly RowChange[]): void {
    for (const { table, key, after } of changes) this.#mirror.set(table, key, after);
  }

  clear(): void {
    this.#mirror = new Mirror();
  }

  #get<Value>(table: string, key: string): Value | undefined {
    const row = this.#mirror.rowsOf(table).get(key);
    return row && JSON.parse(row);
  }

  #set(table: string, key: string, value: unknown): void {
    const rows = this.#mirror.rowsOf(table);
    if (rows.size >= MOST_ROWS) this.#mirror.set(table, rows.keys().next().value!, undefined);
    this.#mirror.set(table, key, JSON.stringify(value));
  }
}
