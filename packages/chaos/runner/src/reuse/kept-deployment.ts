import { linkSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster, DeployRequest, Environment, ExperimentPlace, HistoryRecorder } from '@qflow/core';
import { logParts } from './log-parts.ts';

export type Use = Pick<DeployRequest, 'needs' | 'tapsCalls'>;

/** A deployment in a folder of its own. Its history, its undo journal and its logs pass from one experiment to the next. */
export class KeptDeployment {
  readonly directory: string;
  readonly served: string[] = [];
  /** The purpose that it was started for. */
  use: Use = {};
  readonly #environment: Environment;
  readonly #folder: string;
  readonly #journal: string;
  readonly #copyLogs: ReturnType<typeof logParts>;
  #cluster: Cluster | undefined;
  #history: HistoryRecorder | undefined;
  #hasLostNode = false;
  #lastUndo = 0;

  /** @throws where the file system has no links */
  constructor(environment: Environment, folder: string) {
    this.#environment = environment;
    this.#folder = folder;
    this.directory = join(folder, 'deployment');
    this.#journal = join(folder, 'undo.jsonl');
    this.#copyLogs = logParts(join(this.directory, 'logs'));
    mkdirSync(this.directory, { mode: 0o700 });
    writeFileSync(this.#journal, '', { mode: 0o600 });
    for (const link of [linkSync, symlinkSync]) {
      link(this.#journal, `${this.#journal}.next`);
      rmSync(`${this.#journal}.next`);
    }
  }

  /** Whether it runs, with every node and with its watchdog. */
  get isSound(): boolean {
    const cluster = this.#cluster;
    return cluster !== undefined && !this.#hasLostNode && !cluster.lost?.aborted && !cluster.uncared?.();
  }

  /** Starts the cluster, or hands the running one to this request. */
  async deploy(request: DeployRequest): Promise<Cluster> {
    this.#history = request.history;
    const cluster = this.#cluster;
    if (cluster === undefined) {
      this.use = { needs: request.needs ?? [], tapsCalls: request.tapsCalls === true };
      const own = { directory: this.directory, undoJournal: this.#journal, history: this.#forwarded() };
      this.#cluster = await this.#environment.deploy({ ...request, ...own });
      return this.#cluster;
    }
    request.history.startClock(cluster.clock);
    // Each reading starts the count of starvation anew.
    await cluster.host();
    if (this.served.length === 0) return cluster;
    const startNs = cluster.clock.nowNs();
    await cluster.links?.calls?.clear?.();
    const { logs } = cluster;
    return { ...cluster, ...(logs && { logs: (node, sinceNs = 0) => logs(node, Math.max(sinceNs, startNs)) }) };
  }

  /**
   * The watchdog and `recover` know one path for the undos, so that becomes a second name of the room's journal. The ids go on
   * counting, since the watchdog times each undo by its id.
   */
  enter(room: ExperimentPlace): ExperimentPlace {
    const { journal } = room;
    linkSync(journal.path!, `${this.#journal}.next`);
    renameSync(`${this.#journal}.next`, this.#journal);
    // For readers of the logs during the experiment, and after a killed run.
    symlinkSync(this.directory, room.directory!);
    const offset = this.#lastUndo;
    const write: typeof journal.write = (entry) => {
      this.#lastUndo = Math.max(this.#lastUndo, offset + entry.id);
      return journal.write({ ...entry, id: offset + entry.id });
    };
    return { ...room, journal: { path: this.#journal, write } };
  }

  /** Gives the room its part of the logs. */
  async leave({ directory }: ExperimentPlace): Promise<void> {
    unlinkSync(directory!);
    await this.#copyLogs(join(directory!, 'logs'), this.#cluster === undefined);
  }

  async stop(): Promise<void> {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    await cluster?.stop();
  }

  /** Removes the folder of a stopped deployment. Its data and its journals go to the room of its last experiment. */
  remove(room?: ExperimentPlace): void {
    for (const name of room === undefined ? [] : readdirSync(this.directory)) {
      if (name !== 'logs') renameSync(join(this.directory, name), join(room!.directory!, name));
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Between two experiments the events go to a frozen history, which drops them. */
  #forwarded(): HistoryRecorder {
    const current = (): HistoryRecorder => this.#history!;
    return {
      startClock: (clock) => current().startClock(clock),
      startNs: () => current().startNs(),
      operation: (event) => current().operation(event),
      faultEvent: (event) => current().faultEvent(event),
      injectionCount: () => current().injectionCount(),
      phase: (phase) => current().phase(phase),
      frozen: () => current().frozen(),
      nodeEvent: (event) => {
        if (event.event === 'process-exited' && 'unexpected' in Object(event.value)) this.#hasLostNode = true;
        current().nodeEvent(event);
      },
    };
  }
}
