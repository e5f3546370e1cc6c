import { type CaseRun, type ProgramExit, serversOf } from '@qflow/core';
import type { Application } from '@qflow/systems';
import { credentialsOf } from './excerpt.ts';
import type { HttpRequest, HttpResponse, OnRequest } from './message.ts';
import { RecordingProxy } from './proxy.ts';
import { upstreamOf } from './replay.ts';
import { loadRoutes } from './routes.ts';
import { awaitUser, DONE_PATH, runCommands } from './source.ts';

export const WARNING_EVENT = 'recording-warning';
const IDLE_MS = 120_000;
const TICK_MS = 100;
/** Each credential slows the masker down. */
const MOST = { requests: 100_000, bytes: 256 * 2 ** 20, credentials: 2_000 };

/** The reason why a recording ended before its command. */
type Stop = 'idle' | 'full' | 'done' | { readonly thrown: unknown };

/** Runs the traffic through a proxy, and gives `onRequest` one request at a time. @throws Error where none arrives */
export async function recordTraffic(
  run: CaseRun,
  application: Application,
  onRequest: OnRequest,
  isBusy: () => Promise<boolean>,
  most = MOST,
): Promise<void> {
  const { run: commands, port, idleTimeout = IDLE_MS } = application.requests.traffic!;
  const server = serversOf(run.cluster)[0]!;
  const proxy = new RecordingProxy(() => upstreamOf(run, application, server));
  await loadRoutes(run, application);
  await proxy.listen(port);

  const stopping = new AbortController();
  const stop = (reason: Stop): void => stopping.abort(reason);
  const signal = AbortSignal.any([run.signal, stopping.signal]);
  const seen = { requests: 0, bytes: 0, lastMs: performance.now() };
  const credentials = new Set<string>();
  const learn = (message: HttpRequest | HttpResponse | string): void => {
    if (typeof message === 'string' || credentials.size >= most.credentials) return;
    for (const one of credentialsOf(message)) credentials.add(one);
  };
  proxy.record({
    isBusy,
    onError: (thrown) => stop({ thrown }),
    intercept({ method, url }) {
      if (commands !== 'manual' || method !== 'POST' || url !== DONE_PATH) return undefined;
      stop('done');
      return 'The recording has ended.\n';
    },
    async onRequest(request, forward) {
      if (signal.aborted) return;
      seen.requests += 1;
      seen.bytes += request.url.length + JSON.stringify(request.headers).length + request.body.length;
      seen.lastMs = performance.now();
      learn(request);
      await onRequest(request, async () => {
        const response = await forward();
        learn(response);
        return response;
      });
      seen.lastMs = performance.now();
      if (seen.requests >= most.requests || seen.bytes >= most.bytes) stop('full');
    },
  });
  const ticking = setInterval(() => {
    run.heartbeat?.();
    if (commands !== 'manual' && performance.now() - seen.lastMs > idleTimeout) stop('idle');
  }, TICK_MS);

  let exit: ProgramExit | undefined;
  try {
    exit = await (commands === 'manual'
      ? awaitUser(run, proxy.url, signal)
      : runCommands(run, application, commands, proxy.url, signal));
  } finally {
    clearInterval(ticking);
    for (const one of credentials) application.secrets?.add(one);
    if (!run.signal.aborted) await proxy.endRecording();
    await proxy.close();
  }
  run.signal.throwIfAborted();
  const reason = stopping.signal.reason as Stop | undefined;
  if (typeof reason === 'object') throw reason.thrown;

  const hang = `the command of "traffic" sent no request for ${idleTimeout / 1_000} s, and ${exit?.summary}. Turn its watch mode off, or raise "traffic.idleTimeout"`;
  if (seen.requests === 0) throw new Error(reason === 'idle' ? hang : whyEmpty(exit));
  const warn = (value: string): void =>
    run.history.nodeEvent({
      node: server.name,
      event: WARNING_EVENT,
      value,
      honest: true,
      time: run.cluster.clock.nowNs(),
    });
  if (reason === 'idle') warn(hang);
  else if (reason === 'full')
    warn(
      `the recording ended at its bound of ${most.requests} requests or ${most.bytes / 2 ** 20} MB, so later endpoints are missing. Record a part of the tests in each run`,
    );
  else if (exit !== undefined && exit.code !== 0)
    warn(`endpoints may be missing, since the command of "traffic" ${exit.summary}`);
}

function whyEmpty(exit: ProgramExit | undefined): string {
  if (exit === undefined) return 'no request came to the address of the recording';
  const ended = `the command of "traffic" sent no request, and ${exit.summary}`;
  return exit.code === null
    ? `${ended}. Check "traffic.run"`
    : `${ended}. Give it {url} in "traffic.env", or name its fixed port in "traffic.port". Tests that call the application inside their own process send no traffic`;
}
