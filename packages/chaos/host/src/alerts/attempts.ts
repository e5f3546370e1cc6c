import { setTimeout as delay } from 'node:timers/promises';

/** How an alert is delivered. Times in milliseconds. */
export interface DeliveryOptions {
  /** How often it is tried, at least once. Default 4. */
  readonly attempts?: number;
  /** How long one attempt may take. Default 5000. */
  readonly withinMs?: number;
  /** The pause after the first failure; it doubles with each, and is shortened at random by up to a half. Default 250. */
  readonly pauseMs?: number;
}

/** It was refused for good: another attempt would be refused as well. */
export class Refused extends Error {
  override readonly name = 'Refused';
}

/** Tries again and again, each time for so long. @throws what the last attempt threw */
export async function deliver(
  attempt: (withinMs: number) => Promise<void>,
  { attempts = 4, withinMs = 5_000, pauseMs = 250 }: DeliveryOptions,
): Promise<void> {
  for (let tried = 1; ; tried++) {
    try {
      return await attempt(withinMs);
    } catch (failure) {
      if (tried >= attempts || failure instanceof Refused) {
        throw new Error(`${(failure as Error).message} (${tried} ${tried === 1 ? 'attempt' : 'attempts'})`);
      }
      await delay(pauseMs * 2 ** (tried - 1) * (1 - Math.random() / 2));
    }
  }
}
