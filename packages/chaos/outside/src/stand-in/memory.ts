import { createHash } from 'node:crypto';
import { Mirror, type RowChange } from '@qflow/protocols/readers';
import { type Answer, type Call, jsonAnswer, parametersOf, valuesOf } from './call.ts';

/** For each table. Only a load gets so far, and it repeats a key soon or never. */
const MOST_ROWS = 20_000;
const ofKey = /idempoten|^paypal-request-id$|^client_?(request_?)?token$/i;
const KEY_IN_USE = jsonAnswer(400, {
  error: { type: 'idempotency_error', message: 'This idempotency key was first used with other parameters.' },
});

function keyOf(call: Call): string | undefined {
  const [, key] = [...Object.entries(call.headers), ...valuesOf(call)].find(([name]) => ofKey.test(name)) ?? [];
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
  #mirror = new Mirror();

  /** The number of recordings so far. */
  get position(): number {
    return this.#get<number>('position', '') ?? 0;
  }

  set position(count: number) {
    this.#set('position', '', count);
  }

  /** The first answer for an idempotency key that is in use, or the refusal of other parameters. */
  answerByKey(call: Call): Answer | undefined {
    const { digest, answer } = this.#get<{ digest: string; answer: Answer }>('keys', keyOf(call) ?? '') ?? {};
    if (answer === undefined) return undefined;
    if (digest !== digestOf(call)) return KEY_IN_USE;
    return { ...answer, headers: { ...answer.headers, 'idempotent-replayed': 'true' } };
  }

  /** A declined payment uses its key up. A request that was not carried out does not. */
  useKey(call: Call, answer: Answer): void {
    const key = keyOf(call);
    if (key !== undefined && !this.#get('keys', key) && (answer.status < 400 || answer.status === 402))
      this.#set('keys', key, { digest: digestOf(call), answer });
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
