import type { CaseRun, ClusterNode } from '@qflow/core';
import { credentialsOf } from '@qflow/host/secrets';
import type { Application } from '@qflow/systems';
import { learnCredentials } from './credentials.ts';
import type { HttpRequest, HttpResponse } from './message.ts';
import { ExpectedOrigin } from './plain-client.ts';
import { send, type Upstream } from './upstream.ts';

const origins = new WeakMap<Application, ExpectedOrigin>();

/** A container may get another port when it restarts. Undefined while it is down. */
export function upstreamOf({ cluster }: CaseRun, application: Application, node: ClusterNode): Upstream | undefined {
  const { tls, hosting, requests } = application;
  if (tls !== undefined && !origins.has(application))
    origins.set(application, new ExpectedOrigin(hosting.tellsTrafficUrl || requests.traffic?.port !== undefined));
  const url = cluster.locate?.(node).url;
  return url ? { url, tls, origin: origins.get(application) } : undefined;
}

/** Sends the recorded bytes to one server. The history gets none of them. */
export async function replay(
  run: CaseRun,
  application: Application,
  to: ClusterNode,
  request: HttpRequest,
  withinMs: number,
): Promise<HttpResponse | 'timeout' | 'broken'> {
  run.signal.throwIfAborted();
  // The recording teaches the masker only up to a bound.
  for (const credential of credentialsOf(request)) application.secrets?.add(credential);
  const upstream = upstreamOf(run, application, to);
  // A signal of its own, since Node.js warns of the many listeners of a burst.
  const signal = AbortSignal.any([run.signal]);
  const response = upstream === undefined ? 'broken' : await send(upstream, request, withinMs, signal);
  // A replayed login gets a token that the recording has not seen.
  if (typeof response !== 'string' && application.requests.traffic) learnCredentials(application, response, 'replay');
  run.signal.throwIfAborted();
  run.heartbeat?.();
  return response;
}
