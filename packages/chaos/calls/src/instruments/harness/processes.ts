import type { CaseRun, ClusterNode, Service } from '@qflow/core';
import { processesOf } from '../settings.ts';
import type { Waits } from '../trace/waits.ts';

/** @property error the uncaught error, where an adapter has told it */
export type Exit = ReturnType<CaseRun['exits']>[number] & { readonly error?: string };

/** Kills, pauses and restarts the processes of the application. Each undo is in the journal before its signal. */
export class Processes {
  /** One for each kill. */
  readonly downtimes: { readonly fromMs: number; readonly toMs: number }[] = [];
  readonly #run: CaseRun;
  readonly #waits: Waits;
  readonly #services: readonly Service[];
  readonly #resetServer: (() => Promise<void>) | undefined;
  #revived = 0;
  #reported = 0;

  constructor(run: CaseRun, services: readonly Service[], waits: Waits, resetServer?: () => Promise<void>) {
    this.#resetServer = resetServer;
    this.#run = run;
    this.#waits = waits;
    this.#services = services;
  }

  get restarts(): number {
    return this.downtimes.length + this.#revived;
  }

  /** Servers first, with those behind a reverse proxy. */
  get own(): readonly ClusterNode[] {
    return [...this.#withRole('server'), ...this.workers];
  }

  get workers(): readonly ClusterNode[] {
    return this.#withRole('worker');
  }

  /** The `{data}` of its processes, where that is on this machine. */
  get dataDirectories(): readonly string[] {
    return this.own.flatMap((node) => this.#run.cluster.locate?.(node).dataDirectory ?? []);
  }

  /** Starts the node again after `meanwhile`. */
  async kill(name: string, meanwhile?: () => Promise<unknown>): Promise<void> {
    if (this.#isInTest(name)) return void (await this.#resetServer?.().then(meanwhile));
    const { cluster, healing, signal } = this.#run;
    const node = cluster.nodes.find((one) => one.name === name)!;
    const fromMs = cluster.clock.nowNs() / 1e6;
    const scope = healing.scope();
    await scope.register({ undo: 'processes.start', node: name });
    if ((await processesOf(cluster).state(node)) !== 'gone') await processesOf(cluster).kill(node);
    try {
      await meanwhile?.();
    } finally {
      await this.#waits.during('start', () => scope.now());
      this.downtimes.push({ fromMs, toMs: cluster.clock.nowNs() / 1e6 });
    }
    signal.throwIfAborted();
    const failed = this.#run.supervisor?.excusedRestart();
    if (failed !== undefined) throw failed;
  }

  /** Clears whatever a failed case has left in memory. */
  async restartAll(): Promise<void> {
    for (const { name } of this.own) await this.kill(name);
  }

  /** The longest of the latest restarts. It makes them where there has been none. */
  async measureRestartMs(): Promise<number> {
    if (this.downtimes.length === 0) await this.restartAll();
    return Math.max(0, ...this.downtimes.slice(-this.own.length).map(({ fromMs, toMs }) => toMs - fromMs));
  }

  async whileAllAreDown(meanwhile: () => Promise<void>): Promise<void> {
    await this.own.reduce(
      (inner, { name }) =>
        () =>
          this.kill(name, inner),
      meanwhile,
    )();
  }

  /** Resolves with the function that resumes them. */
  async pauseWorkers(): Promise<() => Promise<unknown>> {
    const { cluster, healing } = this.#run;
    const scope = healing.scope();
    for (const node of this.workers) {
      await scope.register({ undo: 'processes.resume', process: processesOf(cluster).identityOf(node) });
      await processesOf(cluster).pause(node);
    }
    return () => scope.now();
  }

  /** Starts each node that has exited by itself, as a supervisor would. */
  async revive(): Promise<void> {
    const exits = this.#run.exits().slice(this.#revived);
    this.#revived += exits.length;
    for (const { event } of exits)
      if (this.#isInTest(event.node)) await this.#resetServer?.();
      else
        await this.#waits.during('start', () => this.#run.cluster.undo({ undo: 'processes.start', node: event.node }));
  }

  /** The exits since the last call. */
  async newExits(): Promise<readonly Exit[]> {
    await this.revive();
    const exits = this.#run.exits().slice(this.#reported, this.#revived);
    this.#reported = this.#revived;
    return exits;
  }

  #isInTest(node: string): boolean {
    return this.#resetServer !== undefined && this.#services[0]!.nodes.includes(node);
  }

  #withRole(wanted: Service['role']): readonly ClusterNode[] {
    const names = this.#services.flatMap(({ role = 'server', nodes, external, isBackend, isTool }) =>
      (isBackend ? 'server' : role) === wanted && !external && !isTool ? nodes : [],
    );
    return this.#run.cluster.nodes.filter(({ name }) => names.includes(name));
  }
}
