import type { TracedCall } from '@qflow/core';
import type { Violation } from '../../cases/violation.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { judgeSymptoms } from '../../judge/judge.ts';

/** Finds transactions and locks that outlive their requests. */
export class Leaks {
  readonly #context: Instruments;
  /** Services that leave a transaction open after plain requests too, as drivers without autocommit do after a read. */
  #habitual: readonly string[] = [];
  #usualLocks = 0;

  static async besideThePresent(context: Instruments): Promise<Leaks> {
    const leaks = new Leaks(context);
    leaks.#habitual = (await leaks.#idleTransactions()).map(({ from }) => context.recorder.serviceOf(from).name);
    leaks.#usualLocks = await context.stores.sessionLocks();
    for (const name of leaks.#habitual)
      context.log.leaveOut(`open transactions of ${name}`, 'it also leaves one open after a plain request');
    return leaks;
  }

  private constructor(context: Instruments) {
    this.#context = context;
  }

  async find(): Promise<readonly Violation[]> {
    const { recorder, stores } = this.#context;
    const [last] = await this.#idleTransactions();
    if (last !== undefined)
      return judgeSymptoms({ rule: 'open-transaction', subject: recorder.serviceOf(last.from).name, last });
    const areReleased = await recorder.until(
      'leak',
      async () => (await stores.sessionLocks()) <= this.#usualLocks,
      WAITS.leak.ms,
    );
    return judgeSymptoms(!areReleased && { rule: 'held-lock', subject: 'an advisory lock' });
  }

  async #idleTransactions(): Promise<readonly TracedCall[]> {
    const { recorder } = this.#context;
    let left: readonly TracedCall[] | undefined;
    await recorder.until(
      'leak',
      () => {
        left = recorder.reading.inTransaction
          .filter(({ from, outcome }) => outcome === 'error' || !this.#habitual.includes(recorder.serviceOf(from).name))
          .filter(({ id }) => left?.some((one) => one.id === id) ?? true);
        return left.length === 0;
      },
      WAITS.leak.ms + recorder.background.periodMs(),
    );
    return left ?? [];
  }
}
