import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Egress, ProcessIdentity, Sandbox, SandboxRequest } from '@qflow/core';
import { findProgram, SpawnFailed } from '@qflow/host';
import type { FixedPorts } from '../fixed-ports.ts';
import type { Network, Program } from '../network.ts';
import type { Runtime, StartRequest } from '../runtime.ts';
import type { PrivateFilesRequest } from './holder/private-files.ts';
import { type Namespace, type NamespaceOptions, openNamespace } from './namespace.ts';
import { EgressPolicy } from './policy.ts';
import { privateFilesOf, sandboxIn, sharedEgressOf } from './sandbox.ts';
import { type NamespaceSupport, reasonOf, tryEgressNamespace } from './try-namespace.ts';

type Command = StartRequest['command'];

/** Takes the place of a node's `logFile` as a key. */
const SANDBOX = 'sandbox';

export const mayRefuse = (egress: Egress | undefined): boolean =>
  egress !== undefined && (egress.refuses || egress.passFile !== undefined);

/**
 * Gives each node that may refuse a network namespace, for all its incarnations and jobs. Its `logFile` stands for the node.
 * Once the deployment has a sandbox, all of them start there instead.
 */
export class Isolation {
  readonly #mark: string;
  readonly #fixedPorts: FixedPorts;
  readonly #opening = new Map<string, Promise<Namespace | undefined>>();
  readonly #running = new Map<string, Namespace>();
  readonly #trees = new Map<ProcessIdentity, string>();
  readonly #policies = new Map<string, EgressPolicy>();
  #egresses: readonly Egress[] = [];
  #sandbox: Promise<Sandbox | { readonly why: string }> | undefined;
  readonly #socketsOfSandboxes: string[] = [];
  #network: Network | undefined;
  #isClosed = false;

  constructor(mark: string, fixedPorts: FixedPorts) {
    this.#mark = mark;
    this.#fixedPorts = fixedPorts;
  }

  leadInto(network: Network): void {
    this.#network = network;
  }

  /** @param isFirstStartOpen otherwise no unnamed address ever passes */
  register(egresses: readonly Egress[], isFirstStartOpen: boolean): void {
    this.#egresses = egresses;
    for (const { logFile, passFile } of egresses.filter(mayRefuse))
      this.#policies.set(logFile, new EgressPolicy(passFile, isFirstStartOpen));
    // The trial takes a while, and a sandbox needs its result only later.
    if (egresses.length > 0) void this.#support();
  }

  /** Why the node gets no namespace, or null. */
  async whyNoNamespace({ refuses }: Egress): Promise<string | null> {
    const support = await this.#support();
    if (support.why !== null) return support.why;
    return refuses || this.#running.has(SANDBOX) ? null : support.whyNoInterception;
  }

  policyOf(egress: Egress | undefined): EgressPolicy | undefined {
    return egress && this.#policies.get(egress.logFile);
  }

  /** Opens it at the first call. Undefined where the command runs in the machine's network. */
  async namespaceOf(egress: Egress | undefined): Promise<Namespace | undefined> {
    if (egress === undefined) return undefined;
    const sandbox = this.#running.get(SANDBOX);
    if (sandbox !== undefined || !mayRefuse(egress)) return sandbox;
    if (!this.#isClosed && !this.#opening.has(egress.logFile)) this.#opening.set(egress.logFile, this.#openOwn(egress));
    const namespace = await this.#opening.get(egress.logFile);
    if (this.#isClosed) throw new Error('the run is over');
    return namespace;
  }

  /** A request for other sockets replaces the sandbox, in which nothing may run by then. @param deployment its folder */
  openSandbox(request: SandboxRequest, deployment: string): Promise<Sandbox | { readonly why: string }> {
    const sockets = JSON.stringify(request.sockets);
    if (this.#sandbox !== undefined && sockets === this.#socketsOfSandboxes.at(-1)) return this.#sandbox;
    const files = privateFilesOf(request, deployment, this.#socketsOfSandboxes.push(sockets));
    this.#sandbox = this.#closeSandbox().then(() => this.#openSandbox(files));
    return this.#sandbox;
  }

  /** The first node stands for the sandbox. */
  running({ logFile }: Egress): Namespace | undefined {
    const isFirst = logFile === this.#egresses[0]?.logFile;
    return (isFirst && this.#running.get(SANDBOX)) || this.#running.get(logFile);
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
        const namespace = this.#running.get(SANDBOX) ?? this.running(egress);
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
    await Promise.allSettled([...this.#opening.values(), this.#sandbox]);
    for (const policy of this.#policies.values()) policy.close();
    const namespaces = [...this.#running.values()];
    this.#running.clear();
    await Promise.all(namespaces.map((namespace) => namespace.close()));
  }

  async #support(): Promise<NamespaceSupport> {
    return this.#network?.serve ? tryEgressNamespace() : { why: 'only --env processes routes outside calls' };
  }

  async #openOwn(egress: Egress): Promise<Namespace | undefined> {
    const support = await this.#support();
    if (support.why !== null || (await this.whyNoNamespace(egress)) !== null) return undefined;
    const namespace = await this.#open(egress.logFile, egress, support);
    await this.policyOf(egress)?.serve(namespace, egress.sockets?.listening);
    return namespace;
  }

  async #closeSandbox(): Promise<void> {
    await this.#sandbox;
    const namespace = this.#running.get(SANDBOX);
    this.#running.delete(SANDBOX);
    await namespace?.close();
  }

  async #openSandbox(files: PrivateFilesRequest): Promise<Sandbox | { readonly why: string }> {
    const support = await this.#support();
    if (support.why !== null) return support;
    if (this.#isClosed) throw new Error('the run is over');
    try {
      return sandboxIn(await this.#open(SANDBOX, sharedEgressOf(this.#egresses), { ...support, files }));
    } catch (thrown) {
      if (this.#running.has(SANDBOX)) throw thrown;
      return { why: `the files cannot get an overlay (${reasonOf(thrown)})` };
    }
  }

  async #open(
    key: string,
    egress: Egress,
    { isPrivileged, files }: Omit<NamespaceOptions, 'mark'>,
  ): Promise<Namespace> {
    const namespace = await openNamespace(egress, { isPrivileged, files, mark: this.#mark });
    this.#running.set(key, namespace);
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
