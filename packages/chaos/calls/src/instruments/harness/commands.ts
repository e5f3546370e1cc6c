import type { CaseRun } from '@qflow/core';
import type { Application } from '@qflow/systems';
import type { CaseLog } from './case-log.ts';

const FIRST_RUN_MS = 60_000;
/** Beyond three times its usual length. An idle pool may keep a failed process alive for 10 s. */
const MARGIN_MS = 20_000;

/** Its name among the endpoints. */
export const titleOfCommand = (command: string): string => `command ${command}`;

function whyNotRun({ hosting }: Application): string | undefined {
  if (hosting.tests)
    return 'no other process can count on the data of a paused test; use "start" with "traffic" or "operations"';
  return hosting.runCommand ? undefined : 'they run only beside a server that "start" runs on this machine';
}

export const runnableCommands = (application: Application): readonly string[] =>
  whyNotRun(application) ? [] : Object.keys(application.requests.commands ?? {});

/** Runs and kills the processes of `commands`. */
export class Commands {
  readonly names: readonly string[];
  readonly #run: CaseRun;
  readonly #application: Application;
  readonly #running = new Map<AbortController, Promise<unknown>>();
  readonly #longestMs = new Map<string, number>();

  constructor(run: CaseRun, application: Application) {
    this.names = runnableCommands(application);
    this.#run = run;
    this.#application = application;
  }

  get isRunning(): boolean {
    return this.#running.size > 0;
  }

  tellUnused(log: CaseLog): void {
    const why = whyNotRun(this.#application);
    if (why === undefined || this.#application.requests.commands === undefined) return;
    log.leaveOut('"commands"', why);
    this.#run.tell?.(`Warning: "commands" are not run, since ${why}`);
  }

  /** `timeoutMs` is present where the command has not ended in that time. @throws Error where it cannot start */
  async run(name: string) {
    const { cluster, signal } = this.#run;
    const killer = new AbortController();
    const longestMs = this.#longestMs.get(name);
    const withinMs = longestMs === undefined ? FIRST_RUN_MS : Math.ceil(MARGIN_MS + 3 * longestMs);
    const beganNs = cluster.clock.nowNs();
    let timeoutMs: number | undefined;
    cluster.clock.sleep(withinMs, killer.signal).then(
      () => {
        timeoutMs = withinMs;
        killer.abort();
      },
      () => undefined,
    );
    this.#run.heartbeat?.();
    const ended = this.#application.hosting.runCommand!(name, cluster, AbortSignal.any([signal, killer.signal]));
    this.#running.set(killer, ended);
    const end = await ended.finally(() => {
      killer.abort();
      this.#running.delete(killer);
    });
    signal.throwIfAborted();
    if (end.exitCode === 0)
      this.#longestMs.set(name, Math.max(longestMs ?? 0, (cluster.clock.nowNs() - beganNs) / 1e6));
    return { ...end, timeoutMs };
  }

  /** Resolves when their processes are gone. */
  async kill(): Promise<void> {
    for (const killer of this.#running.keys()) killer.abort();
    await Promise.allSettled(this.#running.values());
  }
}
