import type { Client } from '@qflow/core';
import { requestTemplate } from '../http/request-template.ts';
import { exchangeOf, type Sender } from '../http/sender.ts';
import type { Application } from './application.ts';

/** A proxy in front responds so while the application is away. */
const GATEWAY_ERRORS = [502, 503, 504];

/** Probes an application whose description has no request: by `ready`, or else by any response of its own to `GET /`. */
export const readyClient = ({ requests: { ready } }: Application, sender: Sender): Client => ({
  async apply(_, withinMs) {
    const sent = await sender.send(ready ?? requestTemplate('GET /', ''), {}, withinMs);
    const [{ answer }, exchange] = [sent, exchangeOf(sent)];
    if (answer.came !== 'answer') return { type: 'fail', error: answer.why, cause: answer.cause, exchange };
    const isServed = ready === undefined ? !GATEWAY_ERRORS.includes(answer.status) : answer.status < 400;
    return isServed ? { type: 'ok', value: null, exchange } : { type: 'fail', error: `${answer.status}`, exchange };
  },
  close: () => sender.close(),
});
