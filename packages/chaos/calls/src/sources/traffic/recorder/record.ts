import type { Json } from '@qflow/checkers';
import { type CaseRun, caseEvents, type ProgramExit } from '@qflow/core';
import type { Application } from '@qflow/systems';
import type { OnRequest } from '../../../instruments/http/message.ts';
import { upstreamOf } from '../../../instruments/http/replay.ts';
import { documentedWrites, loadRoutes, matchesEndpoint } from '../../../instruments/http/routes.ts';
import { firstServerOf, trafficSettingsOf } from '../../../instruments/settings.ts';
import { RecordingProxy } from './proxy.ts';
import { awaitUser, DONE_PATH, runCommands } from './sender.ts';
import { Tally } from './tally.ts';

export const WARNING_EVENT = 'recording-warning';
const IDLE_MS = 120_000;
const TICK_MS = 100;
const BOUNDS = { requests: 100_000, bytes: 256 * 2 ** 20 };

/** The reason why a recording ended before its command. */
type Stop = 'idle' | 'full' | 'done' | { readonly thrown: unknown };

/** Runs the traffic through a proxy. The proxy serves on until `close`, since the application may call its own public address. */
export class TrafficRecorder {
  /** False after a warning that endpoints may be missing. */
  isWhole = true;
  readonly #run: CaseRun;
  readonly #application: Application;
  readonly #bounds: typeof BOUNDS;
  readonly #proxy: RecordingProxy;
  readonly #tally: Tally;
  readonly #stopping = new AbortController();

  constructor(run: CaseRun, application: Application, bounds: Partial<typeof BOUNDS> = {}) {
    this.#run = run;
    this.#application = application;
    this.#bounds = { ...BOUNDS, ...bounds };
    this.#proxy = new RecordingProxy(() => upstreamOf(run, application, firstServerOf(run.cluster)));
    this.#tally = new Tally(application);
  }

  /** Gives `onRequest` one request at a time. @throws Error where none arrives */
  async record(onRequest: OnRequest, isBusy: () => Promise<boolean>): Promise<void> {
    const run = this.#run;
    const application = this.#application;
    const proxy = this.#proxy;
    const { run: commands, port = application.hosting.trafficPortOf?.(run.cluster) } = this.#traffic;
    await loadRoutes(run, application);
    await proxy.listen(port);
    const signal = AbortSignal.any([run.signal, this.#stopping.signal]);
    proxy.record({
      isBusy,
      onRequest: async (request, forward) => (signal.aborted ? undefined : this.#counted(onRequest)(request, forward)),
      onError: (thrown) => this.#stop({ thrown }),
      intercept: ({ method, url }) => {
        if (commands !== 'manual' || method !== 'POST' || url !== DONE_PATH) return undefined;
        this.#stop('done');
        return 'The recording has ended.\n';
      },
    });
    const watching = this.#watch();
    try {
      const exit = await (commands === 'manual'
        ? awaitUser(run, proxy.url, signal)
        : runCommands(run, application, commands, proxy.url, signal));
      run.signal.throwIfAborted();
      clearInterval(watching);
      await proxy.endRecording();
      this.#conclude(exit);
    } finally {
      clearInterval(watching);
    }
  }

  close(): Promise<void> {
    return this.#proxy.close();
  }

  get #traffic() {
    const traffic = trafficSettingsOf(this.#application);
    return { ...traffic, idleTimeout: traffic.idleTimeout ?? IDLE_MS };
  }

  #stop(reason: Stop): void {
    this.#stopping.abort(reason);
  }

  #counted(onRequest: OnRequest): OnRequest {
    const tally = this.#tally;
    return async (request, forward) => {
      tally.add(request);
      await onRequest(request, async () => tally.see(await forward()));
      if (tally.requests >= this.#bounds.requests || tally.bytes >= this.#bounds.bytes) this.#stop('full');
    };
  }

  #watch(): NodeJS.Timeout {
    const startMs = performance.now();
    return setInterval(() => {
      const nowMs = performance.now();
      const { lastMs } = this.#tally;
      this.#run.heartbeat?.();
      if (this.#traffic.run === 'manual') return;
      if (nowMs - Math.max(startMs, lastMs) > this.#traffic.idleTimeout) this.#stop('idle');
    }, TICK_MS);
  }

  #conclude(exit: ProgramExit | undefined): void {
    const reason = this.#stopping.signal.reason as Stop | undefined;
    if (typeof reason === 'object') throw reason.thrown;
    const { requests, routes } = this.#tally;
    const warning = this.#warningFor(reason, exit);
    if (requests === 0) throw new Error(reason === 'idle' ? warning : whyEmpty(exit));
    this.isWhole = warning === undefined;
    if (warning !== undefined) this.#note(WARNING_EVENT, warning);
    if (this.#proxy.webSockets > 0)
      this.#note(caseEvents.leftOut, { what: 'the messages of WebSockets', why: 'they pass, and are not recorded' });
    if (reason === 'full') return;
    for (const name of documentedWrites(this.#application))
      if (!routes.has(name) && !matchesEndpoint(this.#traffic.skip, name))
        this.#note(caseEvents.endpoint, { name, requests: 0, cases: 0, outcome: 'skipped', cause: 'no-traffic' });
  }

  #warningFor(reason: Stop | undefined, exit: ProgramExit | undefined): string | undefined {
    const { requests, bytes } = this.#bounds;
    if (reason === 'idle')
      return `the command of "traffic" sent no request for ${this.#traffic.idleTimeout / 1_000} s, and ${exit?.summary}. Turn its watch mode off, or raise "traffic.idleTimeout"`;
    if (reason === 'full')
      return `the recording ended at its bound of ${requests} requests or ${bytes / 2 ** 20} MB, so later endpoints are missing. Record a part of the tests in each run`;
    const hasFailed = reason === undefined && exit !== undefined && exit.code !== 0;
    return hasFailed ? `endpoints may be missing, since the command of "traffic" ${exit.summary}` : undefined;
  }

  #note(event: string, value: Json): void {
    const { history, cluster } = this.#run;
    history.nodeEvent({ node: firstServerOf(cluster).name, event, value, honest: true, time: cluster.clock.nowNs() });
  }
}

function whyEmpty(exit: ProgramExit | undefined): string {
  if (exit === undefined) return 'no request came to the address of the recording';
  const ended = `the command of "traffic" sent no request, and ${exit.summary}`;
  return exit.code === null
    ? `${ended}. Check "traffic.run"`
    : `${ended}. Give it {url} in "traffic.env", or name its fixed port in "traffic.port". Tests that call the application inside their own process send no traffic; "qflow-chaos test" takes those`;
}
