import type { Attempt } from '../../cases/case.ts';
import { callsOf } from '../../instruments/harness/sampler.ts';
import { untilTrapped } from '../../instruments/harness/trapped.ts';
import { type Call, countOf, hasData, isSame } from '../../instruments/trace/call.ts';
import type { Context } from '../attempts/context.ts';

/** The run that learns the handlers costs as much as a case. */
const LEAST_ERRORS = 3;

/**
 * Spares the errors inside one transaction that reach the same exception handlers.
 *
 * A view runs `insert order; update stock; commit` inside one `try`. The error of the commit has ended the request, and has left
 * nothing behind. Those of the two statements would take the same way. But a `try` around the update alone gives that statement
 * other handlers, so it keeps its case. Only a fork tells its handlers.
 */
export class EquivalentErrors {
  readonly #context: Context;
  /** The calls that have a case with an error. */
  readonly #points = new Set<Call>();
  /** Those whose error has ended the request, and has done no harm. */
  readonly #clean: Call[] = [];
  #handlers: Promise<ReadonlyMap<Call, string>> | undefined;

  constructor(context: Context) {
    this.#context = context;
  }

  add(point: Call): void {
    this.#points.add(point);
  }

  note(point: Call, { violations, steps }: Attempt): void {
    const after = steps.slice(steps.findIndex(({ kind }) => kind === 'fault'));
    const hasEnded = after.every(({ call, reply }) => !(call && hasData(call)) && reply?.outcome !== 'accepted');
    if (violations.length === 0 && hasEnded) this.#clean.push(point);
  }

  async has(point: Call): Promise<boolean> {
    const near = this.#clean.filter((clean) => this.#isOneTransaction(clean, point));
    if (near.length === 0 || point.isDurable || this.#points.size < LEAST_ERRORS) return false;
    this.#handlers ??= this.#learnHandlers();
    const handlers = await this.#handlers;
    return handlers.has(point) && near.some((clean) => handlers.get(clean) === handlers.get(point));
  }

  /** A call to another service lets an error before it end in another way than one after it. */
  #isOneTransaction(one: Call, other: Call): boolean {
    const calls = callsOf(this.#context.plain);
    const [from = -1, to = -1] = [one, other]
      .map((point) => calls.findIndex((call) => isSame(call, point)))
      .sort((first, second) => first - second);
    const stretch = from < 0 ? [] : calls.slice(from, to + 1);
    return (
      stretch.length > 0 &&
      stretch.every((call) => call.connection === stretch[0]!.connection && hasData(call) && !call.isOfJob) &&
      stretch.slice(0, -1).every(({ isInTransaction }) => isInTransaction)
    );
  }

  /** Sends the request once, and asks for its handlers while each of these calls is held. */
  async #learnHandlers(): Promise<ReadonlyMap<Call, string>> {
    const context = this.#context;
    const { sampler, recorder, plain, sandbox } = context;
    const handlers = new Map<Call, string>();
    const execution = await sampler.begin(plain.scenario);
    let request: ReturnType<typeof execution.send> | undefined;
    for (const point of callsOf(plain).flatMap((call) => [...this.#points].filter((one) => isSame(one, call)))) {
      await recorder.aim({ ...point, occurrence: point.occurrence - countOf(point, recorder.trace) }, 'hold');
      request ??= execution.send(0);
      if (!(await untilTrapped(context, point, request))) break;
      const told = await sandbox?.handlers();
      if (told !== undefined) handlers.set(point, told);
    }
    await recorder.tap.release('deliver');
    await request;
    await execution.rest();
    return handlers;
  }
}
