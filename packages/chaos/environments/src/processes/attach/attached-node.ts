import { randomUUID } from 'node:crypto';
import { closeSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AttachedCommand,
  type ClusterNode,
  NodeDidNotStart,
  type Observation,
  type ProcessIdentity,
  quoteOutput,
} from '@qflow/core';
import type { Recipe } from '@qflow/host';
import {
  describeExit,
  followOutput,
  type Launch,
  membersOf,
  openOutput,
  type ProcessExit,
  settle,
  standingFor,
  startService,
  writeWholeFile,
} from '@qflow/host';
import type { NodeProcess } from '../../deployment/node-process.ts';
import { untilStarted } from '../../deployment/node-start.ts';
import { processInstance } from '../../deployment/process-runtime/instance.ts';
import type { SafetyNet } from '../../deployment/safety-net.ts';
import { planRestart } from './restart-plan.ts';

/** A node that somebody else runs. */
export interface AttachedNode
  extends Pick<NodeProcess, 'node' | 'instance' | 'identity' | 'state' | 'endpoint' | 'start' | 'exited'> {
  /** Why it must not be killed, or null where it can be restarted as it ran. */
  readonly refusal: string | null;
  /** Base address of its API, whether it runs or not. */
  readonly address: string;
  /** Exit code and end of output, if it has exited by itself. Reports each exit once. */
  unexpectedExit(): (ProcessExit & { readonly unexpected: string }) | null;
}

export interface AttachedNodeOptions {
  readonly node: ClusterNode;
  readonly meant: AttachedCommand;
  /** Who it was found to be. */
  readonly identity: ProcessIdentity;
  readonly net: Pick<SafetyNet, 'journal' | 'privateDirectory'>;
  /** The state directory. */
  readonly state: string;
  readonly startsWithinMs: number;
  /** Registers work for the end, after the node is restored. */
  atEnd(release: () => void): void;
  observe(): Promise<Observation>;
}

const unknownExit: ProcessExit = { exitCode: null, signal: null };

/** Written down first: whoever comes to undo resumes it if it is stopped, and starts it again if this run has killed it. */
export async function attachedNode(options: AttachedNodeOptions): Promise<AttachedNode> {
  const { node, meant, net, startsWithinMs } = options;
  // Not its group, which may hold others besides, such as the rest of a pipeline.
  let instance = processInstance({ ...options.identity, reach: 'descendants' });
  const plan = planRestart(instance.identity, meant, options.state);
  const restart = 'recipe' in plan ? await registerRestart(plan.recipe, instance.identity, options) : null;
  const refusal = 'refusal' in plan ? plan.refusal : null;
  await net.journal.register({ undo: 'processes.resume', process: instance.identity });

  let output = followOutput(logsOf(restart?.recipe));
  let exit = unknownExit;
  let isReady = true;

  async function launch(recipe: Recipe, key: string): Promise<ProcessIdentity> {
    const { identity, exited } = await startService(recipe, key);
    void exited.then((how) => {
      // A launcher's exit code says nothing about the daemon that it leaves.
      if (instance.state() === 'gone') exit = how;
    });
    return identity;
  }

  /** Needs two looks in a row: the exit code arrives after the process has gone, and a scan can miss a daemon amid its forks. */
  function watchExit(): () => ProcessExit | undefined {
    let looks = 0;
    return () => {
      looks = instance.state() === 'gone' ? looks + 1 : 0;
      return looks > 1 ? exit : undefined;
    };
  }

  return {
    node,
    refusal,
    address: meant.endpoint,
    instance: () => instance,
    identity: () => instance.identity,
    state: () => instance.state(),
    endpoint: () => (isReady && instance.state() !== 'gone' ? meant.endpoint : null),

    async start(runs = () => undefined) {
      if (restart === null) throw new NodeDidNotStart(node, String(refusal));
      const { recipe, undo } = restart;
      isReady = false;
      await instance.released();
      exit = unknownExit;
      output = followOutput(logsOf(recipe));
      instance = processInstance(standingFor(undo) ?? (await launch(recipe, undo.key)));
      await net.journal.register({ undo: 'processes.resume', process: instance.identity });
      runs();
      try {
        const attempt = { node, beganMs: performance.now(), startsWithinMs, exit: watchExit(), output };
        await untilStarted(attempt, 'answer', () => {
          // A daemon behind `sudo` has no tag, and is known only if a scan sees it beside its parent.
          membersOf(instance.identity);
          return options.observe();
        });
        isReady = true;
      } finally {
        // A late service gets its pid file too.
        const main = await settle(instance.identity, { ...recipe, startsWithinMs: 0 });
        if (main !== null) meant.onStart?.(main.pid);
      }
    },

    async exited() {
      await instance.until('gone');
      return exit;
    },

    unexpectedExit() {
      if (!isReady || instance.isEndRequested() || instance.state() !== 'gone') return null;
      isReady = false;
      const ends = output();
      return { ...exit, unexpected: describeExit(exit) + quoteOutput(ends), output: ends };
    },
  };
}

/** The journal lies among the results, so it gets the path of the recipe, and neither arguments nor variables. */
async function registerRestart(planned: Recipe, tree: ProcessIdentity, options: AttachedNodeOptions) {
  const { node, net, startsWithinMs } = options;
  const recipe: Recipe = { ...withPipesHeld(planned, options), startsWithinMs };
  const key = randomUUID();
  const path = join(net.privateDirectory, `${key}.json`);
  await writeWholeFile(path, recipe);
  const command = { ...recipe.command, arguments: [], environment: {} };
  const undo: Launch = { undo: 'processes.launch', node: node.name, process: tree, key, command, recipe: path };
  await net.journal.register(undo);
  return { recipe, undo };
}

/** The reader of a pipe, such as `tee`, ends with the last writer. So this process keeps the pipe open while the service is down. */
function withPipesHeld(recipe: Recipe, { atEnd }: AttachedNodeOptions): Recipe {
  const outputs = (recipe.outputs ?? []).map((output) => {
    if (output.kind !== 'pipe') return output;
    try {
      const held = openOutput(output);
      atEnd(() => closeSync(held));
      return { ...output, path: `/proc/${process.pid}/fd/${held}` };
    } catch {
      // It has no reader any more.
      return output;
    }
  });
  return { ...recipe, outputs };
}

const logsOf = ({ outputs = [], spareLog }: Partial<Recipe> = {}): readonly string[] => [
  ...outputs.filter(({ kind }) => kind === 'file').map(({ path }) => path),
  ...(spareLog === undefined ? [] : [spareLog]),
];
