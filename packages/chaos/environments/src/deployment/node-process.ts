import { closeSync, createWriteStream, openSync } from 'node:fs';
import type { ClusterNode, CommandSpecification, Listening, ProcessIdentity, ProcessState } from '@qflow/chaos-core';
import { stateOf } from '../host/identity.ts';
import { lastWords } from '../host/last-words.ts';
import { NodeDidNotStart, NodeIsUp } from '../host/refusals.ts';
import { giveWay } from '../host/scheduling/give-way.ts';
import { signal } from '../host/signals.ts';
import { type ProcessExit, type SpawnedProcess, spawnProcess } from '../host/spawned-process.ts';
import type { Program } from './network.ts';

/** One node of the cluster, in as many lives as it is started. */
export interface NodeProcess {
  readonly node: ClusterNode;
  readonly specification: CommandSpecification;
  /** Who its latest process is. @throws when it was never started */
  identity(): ProcessIdentity;
  state(): ProcessState;
  /** Base address of its API; null while it does not run. A paused one has its address still. */
  endpoint(): string | null;
  /** The same, but also once it is gone: where somebody would answer who has survived it. */
  lastEndpoint(): string | null;
  /** Resolves when it listens; calls `runs` once its process is there. @throws NodeDidNotStart */
  start(runs?: () => void): Promise<void>;
  /** Resolves once its latest process has ended and all that it said is written down. */
  exited(): Promise<ProcessExit>;
}

export interface NodeProcessOptions {
  readonly node: ClusterNode;
  readonly specification: CommandSpecification;
  readonly mark: string;
  /** How far it gives way to other processes. */
  readonly nice: number;
  /** Its standard output and error go to `PATH.out` and `PATH.err`, of all its lives. */
  readonly logPath: string;
  /** Takes the identity of every process before `start` resolves. */
  registerEnd(process: ProcessIdentity): Promise<void>;
  /** Why nobody would end a process that is started now, or null. */
  uncared(): string | null;
  /** How its program is started where its network is. */
  wrap(program: Program): Program;
  /** Resolves with the base address at which this process reaches its API. */
  onListening(listening: Listening): Promise<string>;
  /** Whether it answers there: asked only of a node that does not say where it listens. */
  answers(endpoint: string): Promise<boolean>;
  /** Its next life waits for what this does. */
  onExit(exit: ProcessExit): Promise<void>;
}

const listensWithinMs = 20_000;
/** Between two looks at a group that has outlived its first process. */
const longestWaitMs = 100;

export function nodeProcess(options: NodeProcessOptions): NodeProcess {
  const { node, specification, logPath } = options;
  let latest: ProcessIdentity | null = null;
  let ended: Promise<ProcessExit> | null = null;
  let isOver = true;
  let lastEndpoint: string | null = null;

  async function start(runs: () => void = () => undefined): Promise<void> {
    if (state() !== 'gone') {
      throw new NodeIsUp(node, state());
    }
    await ended;
    const spawned = await spawn();
    giveWay(spawned.identity, options.nice);
    const identity: ProcessIdentity = { ...spawned.identity, reach: 'group' };
    const over = untilAllHaveEnded(identity, spawned);
    // Asked once the process is there: whoever undoes everything from now on finds it.
    const uncared = options.uncared();
    if (uncared !== null) {
      signal(identity, 'SIGKILL');
      await over;
      throw new NodeDidNotStart(node, uncared);
    }
    latest = identity;
    isOver = false;
    lastEndpoint = null;
    runs();
    ended = over.then(async (exit) => {
      isOver = true;
      await options.onExit(exit);
      return exit;
    });
    try {
      const [listening] = await Promise.all([firstListening(spawned, over), options.registerEnd(identity)]);
      const reached = await options.onListening(listening);
      if (specification.listening !== undefined) await untilItAnswers(over, reached);
      lastEndpoint = reached;
    } catch (error) {
      signal(identity, 'SIGKILL');
      await ended;
      throw error;
    }
  }

  async function spawn(): Promise<SpawnedProcess> {
    const errors = openSync(`${logPath}.err`, 'a', 0o600);
    try {
      return await spawnProcess({
        ...options.wrap(specification),
        environment: specification.environment,
        ...(specification.directory === undefined ? {} : { directory: specification.directory }),
        mark: options.mark,
        // The pipe on its input closes with the framework: a node may take that as the sign to end.
        stdio: ['pipe', 'pipe', errors],
      });
    } finally {
      closeSync(errors);
    }
  }

  function firstListening({ child }: SpawnedProcess, over: Promise<ProcessExit>): Promise<Listening> {
    child.stdin?.on('error', () => undefined);
    const output = createWriteStream(`${logPath}.out`, { flags: 'a', mode: 0o600 });
    // A full disk costs what a node says, not the run.
    output.on('error', () => undefined);
    return new Promise((resolve, reject) => {
      const silent = setTimeout(
        () => reject(didNotStart(`it did not say within ${listensWithinMs} ms where it listens`)),
        listensWithinMs,
      );
      let isListening = specification.listening !== undefined;
      if (specification.listening !== undefined) {
        clearTimeout(silent);
        resolve(specification.listening);
      }
      let line = '';
      child.stdout?.setEncoding('utf8');
      child.stdout?.on('data', (text: string) => {
        output.write(text);
        if (isListening) {
          return;
        }
        const lines = (line + text).split('\n');
        line = lines.pop() ?? '';
        for (const whole of lines) {
          const listening = specification.listens(whole);
          if (listening !== null) {
            isListening = true;
            clearTimeout(silent);
            resolve(listening);
            break;
          }
        }
      });
      child.stdout?.once('close', () => output.end());
      void over.then((exit) => {
        clearTimeout(silent);
        reject(didNotStart(endOf(exit)));
      });
    });
  }

  /** @throws NodeDidNotStart */
  async function untilItAnswers(over: Promise<ProcessExit>, reached: string): Promise<void> {
    const limitMs = performance.now() + listensWithinMs;
    let exit: ProcessExit | undefined;
    void over.then((one) => {
      exit = one;
    });
    while (!(await options.answers(reached))) {
      if (exit !== undefined) throw didNotStart(endOf(exit));
      if (performance.now() > limitMs) {
        throw didNotStart(`it did not answer at ${specification.listening!.endpoint} within ${listensWithinMs} ms`);
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  const didNotStart = (why: string) => new NodeDidNotStart(node, `${why}${lastWords(logPath)}`);
  const state = (): ProcessState => (latest === null || isOver ? 'gone' : stateOf(latest));

  return {
    node,
    specification,
    identity() {
      if (latest === null) {
        throw new Error(`${node.name} was never started`);
      }
      return latest;
    },
    state,
    endpoint: () => (isOver ? null : lastEndpoint),
    lastEndpoint: () => lastEndpoint,
    start,
    exited: () => ended ?? Promise.resolve({ exitCode: null, signal: null }),
  };
}

const endOf = ({ exitCode, signal }: ProcessExit): string => `it ended with ${signal ?? `exit code ${exitCode}`}`;

/** Resolves once nobody of its group is left, with how its own process has ended. */
async function untilAllHaveEnded(identity: ProcessIdentity, { exited }: SpawnedProcess): Promise<ProcessExit> {
  const exit = await exited;
  for (let waitMs = 1; stateOf(identity) !== 'gone'; waitMs = Math.min(2 * waitMs, longestWaitMs)) {
    await new Promise((resolve) => setTimeout(resolve, waitMs));
  }
  return exit;
}
