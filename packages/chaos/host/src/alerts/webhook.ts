import type { Alert, AlertChannel, AlertEvent } from '@qflow/core';
import { type DeliveryOptions, deliver, Refused } from './attempts.ts';
import { timeLimit } from './time-limit.ts';

export interface WebhookOptions extends DeliveryOptions {
  readonly url: string;
  /** Beside `content-type: application/json`. Values are secrets: none is ever shown. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly on: readonly AlertEvent[];
}

/**
 * Posts each alert as JSON. Of the address only the host is ever shown, and of an answer only its status: path, query,
 * headers and what libraries say in their errors may hold a token.
 * @throws TypeError when the address is none, without quoting it
 */
export function webhook({ url, headers = {}, on, ...delivery }: WebhookOptions): AlertChannel {
  const address = parsed(url);
  return {
    name: `webhook ${address.host}`,
    on,
    send: (alert) =>
      deliver(async (withinMs) => {
        const signal = timeLimit(withinMs);
        let response: Response;
        try {
          response = await fetch(address, {
            method: 'POST',
            body: JSON.stringify({ ...alert, text: textOf(alert) }),
            headers: { ...headers, 'content-type': 'application/json' },
            // Headers are meant for this host and no other.
            redirect: 'error',
            signal,
          });
        } catch (failure) {
          throw new Error(signal.aborted ? 'it did not answer in time' : reasonOf(failure));
        }
        await response.body?.cancel();
        if (response.ok) {
          return;
        }
        const { status } = response;
        // What the server cannot take now may go through later; the rest it will never take.
        throw status >= 500 || status === 408 || status === 429
          ? new Error(`it answered ${status}`)
          : new Refused(`it answered ${status}`);
      }, delivery),
  };
}

/** Slack refuses JSON without `text`, and takes `<…>` in it for a link or a mention. */
function textOf({ event, experiment, run, reason, residue = [] }: Alert): string {
  return [
    `Qflow Chaos: ${event}${run === '' ? '' : ` in ${experiment} (run ${run})`}: ${reason}`,
    ...residue.map(({ what, remedy }) => `${what}: ${remedy}`),
  ]
    .join('\n')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
}

function parsed(url: string): URL {
  const address = URL.canParse(url) ? new URL(url) : null;
  if (address === null || !['http:', 'https:'].includes(address.protocol)) {
    throw new TypeError('the address of a webhook must begin with https:// or http://');
  }
  if (address.username !== '' || address.password !== '') {
    throw new TypeError('the address of a webhook holds no credentials; put them into its headers');
  }
  return address;
}

/** The system's code alone, such as ECONNREFUSED: messages quote addresses. */
function reasonOf(failure: unknown): string {
  const { code } = ((failure as Error).cause ?? {}) as NodeJS.ErrnoException;
  return /^[A-Z_]+$/.test(code ?? '') ? `it cannot be reached: ${code}` : 'it cannot be reached';
}
