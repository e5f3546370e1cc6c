import { readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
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
      const failure = await send(telemetry[signal], endpoint);
      if (failure === null) return;
      const hint =
        endpoint.protocol === 'http/json'
          ? ''
          : `; the tool sends http/json, not ${endpoint.protocol}: name a collector's HTTP port, usually 4318`;
      note(`Warning: ${signal} were not sent to ${hostOf(endpoint.url)}: ${failure}${hint}`);
    }),
  );
}

/** Why it did not arrive, or null. Addresses, headers and answers may hold secrets: none is ever shown. */
async function send(body: object, endpoint: Endpoint): Promise<string | null> {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), endpoint.timeoutMs);
  try {
    const status = await post(JSON.stringify(body), endpoint, limit.signal);
    return status >= 200 && status < 300 ? null : `it answered ${status}`;
  } catch (thrown) {
    if (limit.signal.aborted) return `it did not answer within ${endpoint.timeoutMs} ms`;
    const { code = 'it cannot be reached', path } = thrown as NodeJS.ErrnoException;
    return path === undefined ? code : `a certificate or key file cannot be read (${code})`;
  } finally {
    clearTimeout(timer);
  }
}

/** Resolves with the status. Unlike `fetch`, this takes certificates. No redirect is followed: headers are meant for one host. */
function post(json: string, { url, headers, isCompressed, tlsFiles }: Endpoint, signal: AbortSignal): Promise<number> {
  const address = new URL(url);
  const isTls = address.protocol === 'https:';
  const tls = Object.entries(tlsFiles).flatMap(([name, path]) => (isTls && path ? [[name, readFileSync(path)]] : []));
  const options = {
    ...Object.fromEntries(tls),
    method: 'POST',
    headers: { ...headers, 'content-type': 'application/json', ...(isCompressed && { 'content-encoding': 'gzip' }) },
    signal,
  };
  return new Promise((resolve, reject) => {
    (isTls ? httpsRequest : httpRequest)(address, options, (response) => {
      resolve(response.statusCode ?? 0);
      response.destroy();
    })
      .on('error', reject)
      .end(isCompressed ? gzipSync(json) : json);
  });
}

const hostOf = (url: string): string => (URL.canParse(url) && new URL(url).host) || 'an address that is none';
