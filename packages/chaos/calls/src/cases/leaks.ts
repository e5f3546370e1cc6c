import type { TracedCall } from '@qflow/core';
import type { Harness } from '../harness/harness.ts';
import type { Alarm } from './alarm.ts';

/** A transaction or a lock that is unchanged for so long after its request has been left behind. */
const LEFT_AFTER_MS = 1_500;

/** Finds transactions and locks that outlive their requests. */
export class Leaks {
  readonly #harness: Harness;
  /** Services that leave a transaction open after plain requests too, as drivers without autocommit do after a read. */
  #habitual: readonly string[] = [];
  #usualLocks = 0;

  static async besideThePresent(harness: Harness): Promise<Leaks> {
    const leaks = new Leaks(harness);
    leaks.#habitual = (await leaks.#idleTransactions()).map(({ from }) => harness.recorder.serviceOf(from).name);
    leaks.#usualLocks = await harness.stores.sessionLocks();
    for (const name of leaks.#habitual)
      harness.leaveOut(`open transactions of ${name}`, 'it also leaves one open after a plain request');
    return leaks;
  }

  private constructor(harness: Harness) {
    this.#harness = harness;
  }

  async find(): Promise<readonly Alarm[]> {
    const { recorder, stores } = this.#harness;
    const [last] = await this.#idleTransactions();
    if (last !== undefined) return [{ rule: 'open-transaction', subject: recorder.serviceOf(last.from).name, last }];
    const areReleased = await recorder.until(
      async () => (await stores.sessionLocks()) <= this.#usualLocks,
      LEFT_AFTER_MS,
    );
    return areReleased ? [] : [{ rule: 'held-lock', subject: 'an advisory lock' }];
  }

  async #idleTransactions(): Promise<readonly TracedCall[]> {
    const { recorder } = this.#harness;
    let left: readonly TracedCall[] | undefined;
    await recorder.until(() => {
      left = recorder.reading.inTransaction
        .filter(({ from, outcome }) => outcome === 'error' || !this.#habitual.includes(recorder.serviceOf(from).name))
        .filter(({ id }) => left?.some((one) => one.id === id) ?? true);
      return left.length === 0;
    }, LEFT_AFTER_MS + recorder.background.periodMs());
    return left ?? [];
  }
}
