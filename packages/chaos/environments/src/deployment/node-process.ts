import {
  type ClusterNode,
  type CommandSpecification,
  type Listening,
  NodeDidNotStart,
  type Observation,
  type OutputEnd,
  type ProcessIdentity,
  type ProcessState,
  quoteOutput,
  restartTimeoutMs,
  type Terms,
  type Undo,
} from '@qflow/core';
import { describeExit, NodeIsUp, type ProcessExit, processChanges, scanProcesses } from '@qflow/host';
import type { Logs } from './logs.ts';
import type { Program } from './network.ts';
import { type NodeStart, untilIdle, untilStarted } from './node-start.ts';
import type { Instance, Runtime, StartedInstance } from './runtime.ts';
import type { Volume } from './volume.ts';

/** One node of the cluster, in as many lives as it is started. */
export interface NodeProcess {
  readonly node: ClusterNode;
  readonly specification: CommandSpecification;
  readonly volume: Volume;
  /** Its latest incarnation. @throws when it was never started */
  instance(): Instance;
  /** Who its latest process is. @throws when it was never started */
  identity(): ProcessIdentity;
  state(): ProcessState;
  /** Base address of its API; null while it does not run. A paused one has its address still. */
  endpoint(): string | null;
  /** The same, but also once it is gone: where somebody would answer who has survived it. */
  lastEndpoint(): string | null;
  /** The address at which its peers last reached it. */
  link(): Listening['link'] | undefined;
  /** Resolves when it listens; calls `runs` once its process is there. @throws NodeDidNotStart */
  start(runs?: () => void, mayGoOn?: () => boolean): Promise<void>;
  /** Resolves once its latest process has ended and all that it said is written down. */
  exited(): Promise<ProcessExit>;
  /** Its lock files are gone, so its next start need not wait for the zombies whose pids they named. */
  onWiped?(): void;
  /** Longest time that its next start may take. */
  timeoutMs?(): number;
}

export interface NodeProcessOptions {
  readonly node: ClusterNode;
  readonly specification: CommandSpecification;
  readonly volume: Volume;
  readonly runtime: Pick<Runtime, 'start'>;
  readonly terms: Pick<Terms, 'startsWithinMs' | 'isStartTimeoutDefault'>;
  readonly logs: Logs;
  /** Journals the undos of each incarnation before `start` resolves. */
  register(undo: Undo): Promise<void>;
  /** Why nobody would end a process that is started now, or null. */
  uncared(): string | null;
  /** How its program is started where its network is. */
  wrap(command: CommandSpecification): Promise<Program>;
  /** Resolves with the base address at which this process reaches its API. */
  onListening(listening: Listening): Promise<string>;
  /** Whether it answers there: asked only of a node that does not say where it listens. */
  observe(endpoint: string): Promise<Observation>;
  /** Its next life waits for what this does. */
  onExit(exit: NodeExit): Promise<void>;
}

/** The value of the event `process-exited`. */
interface NodeExit extends ProcessExit {
  /** Exit code and end of output, where a node that was ready has exited by itself. */
  readonly unexpected?: string;
  readonly output?: readonly OutputEnd[];
}

/** `pg_ctl start` stays beside its daemon for at least 100 ms. */
const straysEveryMs = 80;

export function nodeProcess(options: NodeProcessOptions): NodeProcess {
  const { node, specification, runtime, logs, terms } = options;
  let firstStartMs: number | undefined;
  const timeoutMs = (): number => restartTimeoutMs(terms, firstStartMs ?? 0);
  let latest: Instance | null = null;
  let ended: Promise<ProcessExit> | null = null;
  let exit: ProcessExit | undefined;
  let link: Listening['link'] | undefined;
  let lastEndpoint: string | null = null;
  let isWiped = false;

  async function start(runs: () => void = () => undefined, mayGoOn?: () => boolean): Promise<void> {
    if (state() !== 'gone') {
      throw new NodeIsUp(node, state());
    }
    await ended;
    if (!isWiped) await latest?.released();
    isWiped = false;
    const output = logs.follow(node.name);
    const address = addressIn(specification);
    const command = await commandOf(options);
    const started = await runtime.start({ node, command, output: logs.open(node.name), onOutput: address.read });
    // Asked once the process is there: whoever undoes everything from now on finds it.
    const uncared = options.uncared();
    if (uncared !== null) {
      await started.signal('SIGKILL');
      await started.exited;
      throw new NodeDidNotStart(node, uncared);
    }
    latest = started;
    exit = undefined;
    lastEndpoint = null;
    runs();
    ended = reportExit(started, output);
    async function registerStrays(): Promise<void> {
      await scanProcesses();
      await Promise.all(started.strays().map(options.register));
    }
    const hasChanged = processChanges();
    // A node that announces its address on its output stays in the foreground, and is spared the scans.
    const following =
      specification.listening &&
      setInterval(() => hasChanged() && void registerStrays().catch(() => undefined), straysEveryMs);
    try {
      await Promise.all(undosOf(started, options).map(options.register));
      const attempt = {
        node,
        beganMs: performance.now(),
        startsWithinMs: timeoutMs(),
        exit: () => exit,
        output,
        mayGoOn,
      };
      const endpoint = await readyEndpoint(attempt, address.found);
      firstStartMs ??= performance.now() - attempt.beganMs;
      await registerStrays();
      lastEndpoint = endpoint;
    } catch (error) {
      // A start that the run itself has ended is no failure of the node.
      const isInterrupted = started.isEndRequested();
      await started.signal('SIGKILL');
      const how = describeExit(await ended);
      throw isInterrupted ? new NodeDidNotStart(node, how) : error;
    } finally {
      clearInterval(following);
    }
  }

  async function readyEndpoint(attempt: NodeStart, found: () => Listening | null): Promise<string> {
    await untilStarted(attempt, 'say where it listens', async () => ({ answered: found() !== null }));
    link = found()!.link;
    const endpoint = await options.onListening(found()!);
    if (specification.isWorker === true) {
      await untilIdle(attempt, () => state() === 'running' && instance().isIdle?.() !== false);
      return endpoint;
    }
    if (specification.listening !== undefined) {
      await untilStarted(attempt, `answer at ${specification.listening.endpoint}`, () => options.observe(endpoint));
    }
    if (state() === 'gone' && (await options.observe(endpoint)).answered) {
      const why = `it ended, yet a process out of reach answers at ${found()!.endpoint}`;
      throw new NodeDidNotStart(node, `${why}; stop that process, and start the server in the foreground`);
    }
    return endpoint;
  }

  async function reportExit(started: StartedInstance, readOutput: () => readonly OutputEnd[]): Promise<ProcessExit> {
    const how = await started.exited;
    exit = how;
    const isUnexpected = lastEndpoint !== null && !started.isEndRequested() && options.uncared() === null;
    await specification.afterExit?.();
    const output = isUnexpected && readOutput();
    await options.onExit(output ? { ...how, unexpected: describeExit(how) + quoteOutput(output), output } : how);
    return how;
  }

  function instance(): Instance {
    if (latest === null) {
      throw new Error(`${node.name} was never started`);
    }
    return latest;
  }

  const state = (): ProcessState => (latest === null || exit !== undefined ? 'gone' : latest.state());

  return {
    node,
    specification,
    volume: options.volume,
    instance,
    link: () => link,
    identity: () => instance().identity,
    state,
    endpoint: () => (exit === undefined ? lastEndpoint : null),
    lastEndpoint: () => lastEndpoint,
    start,
    onWiped() {
      isWiped = true;
    },
    timeoutMs,
    exited: () => ended ?? Promise.resolve({ exitCode: null, signal: null }),
  };
}

const undosOf = (
  { undo, identity }: StartedInstance,
  { node, specification: { harmFile: file } }: NodeProcessOptions,
): readonly Undo[] => (file === undefined ? [undo] : [undo, { undo: 'lift', on: node.name, process: identity, file }]);

async function commandOf({ specification, wrap }: NodeProcessOptions) {
  const { executable, arguments: words } = await wrap(specification);
  const { environment, directory, egress } = specification;
  return { executable, arguments: words, environment, egress, ...(directory === undefined ? {} : { directory }) };
}

/** The address that a node was given, or else the first one that its output names. */
function addressIn(specification: CommandSpecification) {
  let listening = specification.listening ?? null;
  let partial = '';
  return {
    found: () => listening,
    read(text: string): void {
      if (listening !== null) return;
      const lines = (partial + text).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) listening ??= specification.listens(line);
    },
  };
}
