import type { Json } from '@qflow/checkers';
import { type Client, type Cluster, type Outcome, serversOf } from '@qflow/core';
import { hostClock } from '@qflow/host';
import { isWrite } from './application.ts';

/** The first write of an operation that a deployment has acknowledged. Times are on the run's clock. */
export type FirstRequest = {
  key: string;
  value: string;
  /** After the login and the set-up. */
  sentNs: number;
  acknowledgedNs?: number;
  /** The next write. The jobs and the reads of this one lie before it. */
  untilNs?: number;
};

/** The value of a ping that only logs in and sets up. */
const SESSION = 'session';
const SESSION_WITHIN_MS = 60_000;

/** Notes when one deployment first got each operation, so that the calls of the trial show a first use without a restart. */
export class FirstRequests {
  readonly #byOperation = new Map<string, FirstRequest>();
  #latest: FirstRequest | undefined;

  afterStepOfSession(): void {
    if (this.#latest !== undefined && this.#latest.acknowledgedNs === undefined)
      this.#latest.sentNs = hostClock.nowNs();
  }

  watch(client: Client, sender: { openSession?(withinMs: number): Promise<unknown> }): Client {
    const apply: Client['apply'] = async (planned, withinMs): Promise<Outcome> => {
      const { f, key = '', value } = planned;
      if (f === 'ping' && value === SESSION) {
        await sender.openSession?.(withinMs);
        return { type: 'ok', value: Object.fromEntries(this.#byOperation) as Json };
      }
      if (!isWrite(planned)) return client.apply(planned, withinMs);
      if (this.#latest?.acknowledgedNs !== undefined) this.#latest.untilNs ??= hostClock.nowNs();
      const first = this.#byOperation.get(f) ?? { key, value: '', sentNs: hostClock.nowNs() };
      this.#byOperation.set(f, first);
      this.#latest = first;
      const outcome = await client.apply(planned, withinMs);
      if (outcome.type === 'ok' && first.acknowledgedNs === undefined)
        Object.assign(first, { key, value: outcome.value, acknowledgedNs: hostClock.nowNs() });
      return outcome;
    };
    return { apply, close: () => client.close() };
  }
}

/** Logs in and sets up where that is due, without any other request. Resolves with the first requests by their operation. */
export async function openSession(cluster: Cluster): Promise<Readonly<Record<string, FirstRequest>>> {
  const client = cluster.client(serversOf(cluster)[0]!);
  const outcome = await client.apply({ f: 'ping', value: SESSION }, SESSION_WITHIN_MS).finally(() => client.close());
  return outcome.type === 'ok' ? Object(outcome.value) : {};
}
