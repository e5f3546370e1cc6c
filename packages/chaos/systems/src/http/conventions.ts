import type { Json } from '@qflow/checkers';
import { acknowledges, currentValuesIn, isComposite, parseBody, reportsAbsence, reportsError } from './envelope.ts';
import type { Answer } from './exchange.ts';
import { documentOf, leavesOf, valueAt } from './fields.ts';
import { isRefusal, type Refusals } from './refusals.ts';

/** The keys of a description that say how to read a response. */
export interface Stated {
  readonly nothing?: string | undefined;
  readonly valueAt?: string | undefined;
  readonly refused?: Refusals | undefined;
  readonly acknowledged?: readonly number[] | undefined;
}

/** The sign of a response that has both the value and the `nothing` text. Other signs are fields with their values. */
const NOTHING = 'nothing';

/**
 * How one system's responses are read. The `nothing` text outranks a value, and a field such as `"saved": false` is an
 * error. The preflight waives such a sign where it comes with an item that is stored.
 */
export class Conventions {
  /** The placeholders that a response has filled with a text or a number. */
  readonly nonBooleans = new Set<string>();
  /** The paths at which the first read has shown the value of its item. */
  readonly valuePaths = new Set<string>();
  readonly #stated: Stated;
  #waived: ReadonlySet<string> = new Set();
  #seen = new Set<string>();
  #state: 'untried' | 'waiving' | 'settled' = 'untried';
  #isForm = false;

  constructor(stated: Stated = {}) {
    this.#stated = stated;
  }

  /** Whether a preflight has succeeded. */
  get isSettled(): boolean {
    return this.#state === 'settled';
  }

  get nothing(): string | undefined {
    return this.#stated.nothing;
  }

  /** Whether the response to a write is a correct "no". */
  refuses(response: Answer): boolean {
    return isRefusal(response, this.#stated.refused);
  }

  /**
   * Whether a response acknowledges a write. A form that redirects on success responds with 200 when it shows its errors.
   * @param takesLocation whether a later request needs the Location header
   */
  acknowledges({ status, text }: Answer, written: unknown, takesLocation = false): boolean {
    if (this.#stated.acknowledged?.includes(status) === true) {
      if (this.#state !== 'settled' && status >= 300 && status < 400) this.#isForm = true;
      return true;
    }
    const isCreated = (status >= 200 && status < 300) || (takesLocation && [302, 303].includes(status));
    if (!isCreated || (this.#isForm && status === 200)) return false;
    const body = this.#withoutWaived(parseBody(text));
    return acknowledges(body, written) || this.#waives(leavesOf(body as Json).map(signOf));
  }

  /** The values that the body of a 2xx to a read shows as stored. */
  valuesIn({ text }: Answer, valuesIn: (text: string) => readonly string[]): readonly string[] {
    const { nothing, valueAt: path } = this.#stated;
    const values = currentValuesIn(path === undefined ? text : JSON.stringify(this.#payloadOf(text)), valuesIn);
    const isQuoted = values.length > 0 && nothing !== undefined && text.includes(nothing);
    return !isQuoted || this.#waived.has(NOTHING) || this.#waives([NOTHING]) ? values : [];
  }

  /** A read's body without the parts that may repeat its query. */
  storedPartOf(document: Json): Json {
    const { valueAt: path } = this.#stated;
    return path === undefined ? document : (valueAt(document, path) ?? null);
  }

  /** Whether the body of a 2xx to a read says that there is no value. */
  reportsAbsence({ text }: Answer): boolean {
    const body = parseBody(text);
    const isEmptyThere = this.#stated.valueAt !== undefined && isComposite(body) && !reportsError(body);
    return reportsAbsence(body) || (isEmptyThere && reportsAbsence(this.#payloadOf(text)));
  }

  /** Runs a preflight. If that fails over a sign, it runs once more without signs, and a success waives those that it met. */
  async tried(preflight: () => Promise<string | null>): Promise<string | null> {
    const problem = await preflight();
    if (problem === null) this.#state = 'settled';
    if (this.#state !== 'untried' || this.#seen.size === 0) return problem;
    this.#state = 'waiving';
    this.#seen = new Set();
    try {
      if ((await preflight()) !== null) return problem;
      this.#waived = this.#seen;
      this.#state = 'settled';
      return null;
    } finally {
      if (this.#state === 'waiving') this.#state = 'untried';
    }
  }

  #waives(signs: readonly string[]): boolean {
    if (this.#state !== 'settled') for (const sign of signs) this.#seen.add(sign);
    return this.#state === 'waiving';
  }

  #payloadOf(text: string): Json {
    return this.storedPartOf(documentOf(text));
  }

  #withoutWaived(body: unknown, path = ''): unknown {
    if (this.#waived.size === 0) return body;
    if (!isComposite(body) || Array.isArray(body)) return this.#waived.has(signOf([path, body])) ? null : body;
    return Object.fromEntries(
      Object.entries(body).map(([name, value]) => [
        name,
        this.#withoutWaived(value, path === '' ? name : `${path}.${name}`),
      ]),
    );
  }
}

const signOf = (field: readonly [path: string, value: unknown]): string => JSON.stringify(field);
