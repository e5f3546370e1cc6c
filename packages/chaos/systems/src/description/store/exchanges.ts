import type { Json } from '@qflow/checkers';
import type { Outcome } from '@qflow/core';
import type { Conventions } from '../../http/conventions.ts';
import { currentValuesIn, isComposite } from '../../http/envelope.ts';
import type { Answer } from '../../http/exchange.ts';
import { captured, documentOf, valueAt } from '../../http/fields.ts';
import { type Filling, fieldsIn, type Step } from '../../http/request-template.ts';
import {
  isConflict,
  isGone,
  type Mismatch,
  outcomeOfRead,
  outcomeOfWrite,
  transcriptOf,
} from '../../http/responses.ts';
import type { Sender, Sent } from '../../http/sender.ts';
import { holesOfSteps } from '../../http/store-operations.ts';
import type { Naming } from '../../system/naming.ts';
import { notUnderstood } from '../../system/understood.ts';

type Failure = Exclude<Outcome, { type: 'ok' }>;

/** Ends an operation at the request that was not served. */
export class Unserved extends Error {
  readonly outcome: Failure;

  constructor(outcome: Failure) {
    super(outcome.error);
    this.outcome = outcome;
  }
}

/** The last response of some steps, and the placeholders that they have filled. */
export interface Response extends Sent {
  readonly filling: Filling;
}

/** The means to understand the responses of one system. */
export interface Reading {
  readonly naming: Naming;
  readonly conventions: Conventions;
  readonly mismatch: Mismatch | undefined;
}

/** The requests of one operation, which share its timeout. Each method throws `Unserved` unless the system has served it. */
export class Exchanges {
  readonly #sender: Sender;
  readonly #reading: Reading;
  readonly #endMs: number;
  /** The latest request, for the node and the transcript of the outcome. */
  last: Sent | undefined;

  constructor(sender: Sender, reading: Reading, withinMs: number) {
    this.#sender = sender;
    this.#reading = reading;
    this.#endMs = performance.now() + withinMs;
  }

  get naming(): Naming {
    return this.#reading.naming;
  }

  /**
   * Sends the steps in turn, up to the first whose response is no acknowledgement. The caller judges that response, or the last one.
   * @param later the steps that take fields of these responses, too
   */
  async send(steps: readonly Step[], given: Filling, later: readonly Step[] = []): Promise<Response> {
    const holes = holesOfSteps([...steps, ...later]);
    let filling = given;
    for (const [place, { send, as }] of steps.entries()) {
      const leftMs = Math.max(1, this.#endMs - performance.now());
      const sent = await this.#sender.send(send, filling, leftMs);
      this.last = sent;
      const response = { ...sent, filling };
      const isLast = place === steps.length - 1;
      if (this.#outcomeOfWrite(response).type !== 'ok' || this.isConflict(response)) {
        if (isLast) return response;
        // An earlier step may be the one that finds a lock taken, or a queue empty.
        return this.isConflict(response) || this.#isEmpty(response) ? response : this.#unserved(response);
      }
      if (as !== undefined) filling = { ...filling, ...this.fields(response, fieldsIn(as, holes)) };
      if (isLast) return { ...sent, filling };
    }
    throw new RangeError('an operation has at least one request');
  }

  /** Sends a write, which has to be acknowledged. */
  async write(steps: readonly Step[], filling: Filling, later?: readonly Step[]): Promise<Response> {
    return this.acknowledged(await this.send(steps, filling, later));
  }

  acknowledged(response: Response): Response {
    return this.#outcomeOfWrite(response).type === 'ok' ? response : this.#unserved(response);
  }

  /** @param isConditional the request had a condition, so the lack of a text may tell that it did not hold */
  isConflict({ answer }: Response, isConditional = false): boolean {
    const { mismatch } = this.#reading;
    return (
      answer.came === 'answer' &&
      isConflict(answer, isConditional || typeof mismatch === 'string' ? mismatch : undefined)
    );
  }

  /** The one value of the run that a response shows, or null where it says that there is none. */
  value({ answer, request }: Response): string | null {
    const outcome = outcomeOfRead(answer, request, this.naming.valuesIn, this.#reading.conventions);
    if (outcome.type === 'ok') return outcome.value as string | null;
    throw new Unserved(answer.came === 'refusal' ? outcome : { ...outcome, type: 'info' });
  }

  /** The items of a response that hold a value of the run, in order: those of its first such list, or else its lines. */
  items(response: Response): readonly { readonly message: string; readonly item: Json }[] {
    if (this.#isEmpty(response)) return [];
    const { text } = this.success(response);
    const valuesOf = (item: Json) => currentValuesIn(JSON.stringify(item), this.naming.valuesIn);
    const listIn = (part: Json): readonly Json[] | undefined => {
      if (!isComposite(part)) return undefined;
      const parts = Object.values(part).filter((one) => valuesOf(one).length > 0);
      // A list whose only item is a list, as the rows of one result are, is not the one that is meant.
      const inner = parts.length === 1 ? listIn(parts[0]!) : undefined;
      return inner ?? (Array.isArray(part) || parts.length > 1 ? parts : undefined);
    };
    const document = documentOf(text);
    const list = listIn(document) ?? (isComposite(document) ? [document] : text.split('\n').map(documentOf));
    return list.flatMap((item) => valuesOf(item).map((message) => ({ message, item })));
  }

  /** The field at a path of a response, or its whole body. Undefined where the response says that there is nothing. */
  field(response: Response, path = '.'): Json | undefined {
    const { answer } = response;
    const found = answer.came === 'answer' ? valueAt(documentOf(answer.text), path) : undefined;
    // The text of `nothing` may stand in every response, as where a system only leaves its value out.
    if (this.#isEmpty(response) && (path === '.' || found === undefined)) return undefined;
    this.success(response);
    return found ?? this.#lacks(response, path);
  }

  /** The values of placeholders such as `session.id` in a response. */
  fields(response: Response, placeholders: readonly string[]): Filling {
    const found = captured(this.success(response), placeholders);
    return typeof found === 'string' ? this.#lacks(response, `{${found}}`) : found;
  }

  /** The response, if it is a 2xx without an error in its body. */
  success(response: Response): Answer {
    const { answer } = this.acknowledged(response);
    return answer as Answer;
  }

  #isEmpty({ answer }: Response): boolean {
    if (answer.came !== 'answer') return false;
    const { nothing } = this.#reading.conventions;
    return isGone(answer) || (nothing !== undefined && answer.status < 500 && answer.text.includes(nothing));
  }

  #outcomeOfWrite({ answer, request, filling }: Response): Outcome {
    return outcomeOfWrite(answer, request, filling.value ?? null, this.#reading.conventions);
  }

  #unserved(response: Response): never {
    throw new Unserved(this.#outcomeOfWrite(response) as Failure);
  }

  #lacks({ answer, request }: Response, what: string): never {
    throw new Unserved({ type: 'info', ...notUnderstood(`${transcriptOf(answer, request)}, which has no ${what}`) });
  }
}
