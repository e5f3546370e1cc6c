import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Egress, ProcessIdentity } from '@qflow/core';
import { findProgram, SpawnFailed } from '@qflow/host';
import type { FixedPorts } from '../fixed-ports.ts';
import type { Network, Program } from '../network.ts';
import type { Runtime, StartRequest } from '../runtime.ts';
import { type Namespace, openNamespace } from './namespace.ts';
import { type NamespaceSupport, tryEgressNamespace } from './try-namespace.ts';

type Command = StartRequest['command'];

/** Gives each node that refuses a network namespace, for all its incarnations and jobs. Its `logFile` stands for the node. */
export class Isolation {
  readonly #mark: string;
  readonly #fixedPorts: FixedPorts;
  readonly #opening = new Map<string, Promise<Namespace | undefined>>();
  readonly #running = new Map<string, Namespace>();
  readonly #trees = new Map<ProcessIdentity, string>();
  #network: Network | undefined;
  #isClosed = false;

  constructor(mark: string, fixedPorts: FixedPorts) {
    this.#mark = mark;
    this.#fixedPorts = fixedPorts;
  }

  leadInto(network: Network): void {
    this.#network = network;
  }

  async support(): Promise<NamespaceSupport> {
    return this.#network?.serve ? tryEgressNamespace() : { why: 'only --env processes routes outside calls' };
  }

  /** Opens it at the first call. Undefined where the command runs in the machine's network. */
  async namespaceOf(egress: Egress | undefined): Promise<Namespace | undefined> {
    if (!egress?.refuses) return undefined;
    if (!this.#isClosed && !this.#opening.has(egress.logFile)) this.#opening.set(egress.logFile, this.#open(egress));
    const namespace = await this.#opening.get(egress.logFile);
    if (this.#isClosed) throw new Error('the run is over');
    return namespace;
  }

  running({ logFile }: Egress): Namespace | undefined {
    return this.#running.get(logFile);
  }

  treesOf({ logFile }: Egress): readonly ProcessIdentity[] {
    return [...this.#trees].filter(([, file]) => file === logFile).map(([tree]) => tree);
  }

  processes(): readonly ProcessIdentity[] {
    return [...this.#running.values()].map(({ holder }) => holder);
  }

  /** @param onVolume enters the mount of a disk, which takes the rights of root inside @throws SpawnFailed */
  async wrap(command: Command, onVolume = (program: Program) => program): Promise<Program> {
    const namespace = await this.namespaceOf(command.egress);
    if (namespace === undefined) return onVolume(command);
    checkProgram(command);
    return namespace.enter(onVolume(namespace.asUser(command, command.directory)));
  }

  /** The same runtime. An exit counts once the ports of the program are closed outside too, or its successor would seem ready. */
  following(runtime: Runtime): Runtime {
    return {
      ...runtime,
      start: async (request) => {
        const { egress } = request.command;
        const started = await runtime.start(request);
        if (egress === undefined) return started;
        const namespace = this.running(egress);
        const refresh = () => namespace?.refresh().catch(() => undefined);
        this.#trees.set(started.identity, egress.logFile);
        void refresh();
        const exited = started.exited.finally(() => this.#trees.delete(started.identity)).finally(refresh);
        return { ...started, exited };
      },
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#opening.values());
    const namespaces = [...this.#running.values()];
    this.#running.clear();
    await Promise.all(namespaces.map((namespace) => namespace.close()));
  }

  async #open(egress: Egress): Promise<Namespace | undefined> {
    const support = await this.support();
    if (support.why !== null) return undefined;
    const namespace = await openNamespace(egress, { isPrivileged: support.isPrivileged, mark: this.#mark });
    this.#running.set(egress.logFile, namespace);
    const serving = namespace.exits.map(async (exit) => {
      const listen = () => namespace.listen(exit);
      if (this.#fixedPorts.has(exit.to)) this.#fixedPorts.serve(exit.to, await listen(), namespace.holder.pid);
      else await this.#network?.serve?.(exit.to, listen);
    });
    await Promise.all(serving);
    return namespace;
  }
}

/** Behind `nsenter`, a missing program would show only as an exit code. */
function checkProgram({ executable, environment, directory = '.' }: Command): void {
  if (existsSync(directory) && findProgram(executable, environment.PATH ?? process.env.PATH, directory)) return;
  const isThere = executable.includes('/') && existsSync(directory) && existsSync(resolve(directory, executable));
  throw new SpawnFailed(executable, isThere ? 'EACCES' : 'ENOENT');
}
