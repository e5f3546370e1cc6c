import { setTimeout as sleep } from 'node:timers/promises';
import type { ProcessIdentity, Undo } from '@qflow/core';
import {
  giveWay,
  markVariable,
  membersOf,
  niceOf,
  type ProcessExit,
  processesMarked,
  type SpawnedProcess,
  scanProcesses,
  signalSoon,
  spawnProcess,
  stateOf,
  tagFor,
  tagOf,
  undoProcess,
} from '@qflow/host';
import type { Instance, OpenRuntime, StartRequest } from '../runtime.ts';
import { processInstance } from './instance.ts';
import { processResources } from './resources.ts';

const pollMs = 20;
/** A process outside the tree may hold the output's pipe open. */
const flushWithinMs = 500;

/** Runs each node as a tree of processes on this machine. */
export const processRuntime: OpenRuntime = ({ mark, size }) => {
  const living = new Set<Instance>();
  let started = 0;
  return {
    async start(request) {
      started += 1;
      const tag = tagFor(markVariable, mark, started);
      const spawned = await spawnNode(request, mark, tag);
      // A prompt fails at once, in place of waiting for the timeout.
      if (request.isJob === true) spawned.child.stdin?.end();
      giveWay(spawned.identity, niceOf(size));
      const instance = processInstance({ ...spawned.identity, reach: 'group', tag });
      living.add(instance);
      const logged = logOutput(spawned, request);
      const exited = exitOfTree(instance, spawned, request.isJob).then(async (exit) => {
        living.delete(instance);
        await Promise.race([logged, sleep(flushWithinMs, undefined, { ref: false })]);
        return exit;
      });
      return {
        ...instance,
        undo: { undo: 'processes.end', process: instance.identity },
        strays: straysOf(instance.identity),
        exited,
      };
    },

    undo: undoProcess,
    resources: (nodes) => processResources(nodes, mark),

    async killAll() {
      const nodes = [...living];
      await Promise.all(nodes.map((node) => node.signal('SIGKILL')));
      await scanProcesses();
      const others = processesMarked(mark).map(processInstance);
      await Promise.all(others.map((other) => other.signal('SIGKILL')));
      await Promise.all([...nodes, ...others].map((one) => one.until('gone')));
    },

    async leftovers() {
      await scanProcesses();
      return processesMarked(mark).map((identity) => ({
        kind: 'process',
        what: `process ${identity.pid} of the cluster is ${stateOf(identity)}`,
        remedy: `kill -KILL ${identity.pid}`,
      }));
    },
  };
};

/** `sudo` drops every carrier of the tag. A daemon behind it is known only if a scan sees it beside its parent. */
function straysOf(tree: ProcessIdentity): () => readonly Undo[] {
  const seen = new Set([tree.pid]);
  return () => {
    const strays = membersOf(tree).filter(({ pid }) => !seen.has(pid) && tagOf(pid) !== tree.tag);
    for (const { pid } of strays) seen.add(pid);
    return strays.map(({ pid, startTime }) => ({
      undo: 'processes.end',
      process: { pid, startTime, bootId: tree.bootId, reach: 'descendants' },
    }));
  };
}

async function spawnNode({ command, output }: StartRequest, mark: string, tag: string): Promise<SpawnedProcess> {
  // The pipe on its input closes with the framework: a node may take that as the sign to end.
  const spawned = await spawnProcess({ ...command, mark, tag, stdio: ['pipe', 'pipe', output.err.descriptor] });
  spawned.child.stdin?.on('error', () => undefined);
  return spawned;
}

/** Resolves once its standard output is closed. */
function logOutput({ child }: SpawnedProcess, { output, onOutput }: StartRequest): Promise<void> {
  child.stdout!.setEncoding('utf8').on('data', (text: string) => {
    output.out.append(text);
    onOutput(text);
  });
  return new Promise((resolve) => child.stdout!.once('close', resolve));
}

async function exitOfTree(instance: Instance, first: SpawnedProcess, isJob = false): Promise<ProcessExit> {
  const exit = await first.exited;
  const isOwnExit = !instance.isEndRequested();
  const isDaemon = isOwnExit && exit.exitCode === 0 && !isJob;
  // Orphaned workers would make a crashed server look alive.
  if (isOwnExit && !isDaemon) await signalSoon(instance.identity, 'SIGKILL');
  // Twice, since one scan can fall between the two forks of a daemon.
  async function looksGone(): Promise<boolean> {
    await scanProcesses();
    return instance.state() === 'gone';
  }
  const isGone = async (): Promise<boolean> => (await looksGone()) && looksGone();
  if (await isGone()) return exit;
  while (!(await isGone())) await sleep(pollMs);
  return isDaemon ? { exitCode: null, signal: null } : exit;
}
