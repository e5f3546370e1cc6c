import { type Probe, Unhealthy } from '@qflow/core';
import { type Endpoint, get } from './endpoint.ts';

interface Expected {
  /** Default: any from 200 to 299. */
  readonly status?: number | undefined;
  readonly contains?: string | undefined;
}

/** The response time of a GET request in milliseconds. A wrong or missing response breaches every bound. */
export const httpProbe =
  (endpoint: Endpoint, expected: Expected): Probe =>
  async () => {
    const startMs = performance.now();
    const { status, body } = await get(endpoint).catch(({ message }: Error) => {
      throw new Unhealthy(message);
    });
    const isExpected = expected.status === undefined ? status >= 200 && status < 300 : status === expected.status;
    if (!isExpected) throw new Unhealthy(`${endpoint.url.host} responded with ${status}`);
    if (!body.includes(expected.contains ?? '')) throw new Unhealthy(`the response lacks "${expected.contains}"`);
    return Math.round(performance.now() - startMs);
  };
