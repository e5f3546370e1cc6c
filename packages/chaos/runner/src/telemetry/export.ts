import { readFileSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { ChaosTestResults } from '@qflow/core';
import { telemetryOf } from '@qflow/report';
import type { Io } from '../terminal/io.ts';
import { type Endpoint, endpointOf, resourceOf, signals } from './variables.ts';

/**
 * Sends a run to an OpenTelemetry collector where `OTEL_EXPORTER_OTLP_ENDPOINT` names one, over HTTP as JSON. Whatever goes
 * wrong is told in a line, and changes no verdict.
 */
export async function exportTelemetry(
  result: ChaosTestResults,
  variables: Io['environment'],
  note: (line: string) => void,
): Promise<void> {
  const endpoints = signals.flatMap((signal) => {
    const endpoint = endpointOf(signal, variables);
    return endpoint === null ? [] : [{ signal, endpoint }];
  });
  if (endpoints.length === 0) return;

  const telemetry = telemetryOf(result, resourceOf(variables));
  await Promise.all(
    endpoints.map(async ({ signal, endpoint }) => {
      const problem = await send(telemetry[signal], endpoint);
      if (problem === null) return;
      const host = hostOf(endpoint.url);
      if ('partly' in problem)
        return note(`Warning: ${host} ${problem.partly} of the ${signal}; its log has the cause`);
      const hint =
        endpoint.protocol === 'http/json'
          ? ''
          : `; the tool sends http/json, not ${endpoint.protocol}: name a collector's HTTP port, usually 4318`;
      note(`Warning: ${signal} were not sent to ${host}: ${problem.failure}${hint}`);
    }),
  );
}

type Problem = { readonly failure: string } | { readonly partly: string };

/** The statuses that OTLP lets a client retry. */
const retryable = [429, 502, 503, 504];
const FIRST_RETRY_MS = 250;
const MOST_RESPONSE_BYTES = 64 * 1024;

/** Null when all has arrived. Retries end with the timeout. Addresses, headers and answers may hold secrets: none is ever shown. */
async function send(body: object, endpoint: Endpoint): Promise<Problem | null> {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), endpoint.timeoutMs);
  const [json, endMs] = [JSON.stringify(body), Date.now() + endpoint.timeoutMs];
  try {
    for (let attempt = 0; ; attempt++) {
      const { status, retryAfter, text } = await post(json, endpoint, limit.signal);
      if (status >= 200 && status < 300) return rejectionIn(text);
      const waitMs = Math.max(waitOf(retryAfter), FIRST_RETRY_MS * 2 ** attempt);
      if (!retryable.includes(status) || Date.now() + waitMs >= endMs) return { failure: `it answered ${status}` };
      await sleep(waitMs);
    }
  } catch (thrown) {
    if (limit.signal.aborted) return { failure: `it did not answer within ${endpoint.timeoutMs} ms` };
    const { code = 'it cannot be reached', path } = thrown as NodeJS.ErrnoException;
    return { failure: path === undefined ? code : `a certificate or key file cannot be read (${code})` };
  } finally {
    clearTimeout(timer);
  }
}

/** `Retry-After` holds seconds or a date. */
const waitOf = (retryAfter = ''): number =>
  /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - Date.now() || 0;

/** A collector may accept a request and reject parts of it. Such a request must not be sent again. */
function rejectionIn(text: string): Problem | null {
  try {
    const { rejectedSpans, rejectedDataPoints, errorMessage } = JSON.parse(text).partialSuccess;
    const count = Number(rejectedSpans ?? rejectedDataPoints ?? 0);
    if (count > 0) return { partly: `rejected ${count} ${rejectedSpans === undefined ? 'data points' : 'spans'}` };
    return errorMessage ? { partly: 'warned about some' } : null;
  } catch {
    return null;
  }
}

/** Unlike `fetch`, this takes certificates. No redirect is followed: headers are meant for one host. */
async function post(json: string, { url, headers, isCompressed, tlsFiles }: Endpoint, signal: AbortSignal) {
  const address = new URL(url);
  const isTls = address.protocol === 'https:';
  const tls = Object.entries(tlsFiles).flatMap(([name, path]) => (isTls && path ? [[name, readFileSync(path)]] : []));
  const options = {
    ...Object.fromEntries(tls),
    method: 'POST',
    headers: { ...headers, 'content-type': 'application/json', ...(isCompressed && { 'content-encoding': 'gzip' }) },
    signal,
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (isTls ? httpsRequest : httpRequest)(address, options, resolve)
      .on('error', reject)
      .end(isCompressed ? gzipSync(json) : json);
  });
  let text = '';
  for await (const part of response) {
    text += part;
    if (text.length > MOST_RESPONSE_BYTES) break;
  }
  return { status: response.statusCode ?? 0, retryAfter: response.headers['retry-after'], text };
}

const hostOf = (url: string): string => (URL.canParse(url) && new URL(url).host) || 'an address that is none';
