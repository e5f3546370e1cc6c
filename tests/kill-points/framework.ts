import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { stateOf } from '../../packages/chaos/host/src/processes/identity.ts';
import { processesMarked, processesWith } from '../../packages/chaos/host/src/processes/marked-processes.ts';
import { markOf } from '../../packages/chaos/host/src/processes/marks.ts';
import { signal } from '../../packages/chaos/host/src/processes/signals.ts';
import { spawnProcess } from '../../packages/chaos/host/src/processes/spawned-process.ts';
import { unfinishedIds } from '../../packages/chaos/host/src/undo/journal-lines.ts';
import { findLeftovers, recover } from '../../packages/chaos/host/src/undo/recovery.ts';
import { readRunRecords } from '../../packages/chaos/host/src/undo/run-records.ts';
import { sleeping } from './attached-target.ts';
import type { Life } from './life.ts';
import type { KillOrders, Lived } from './main.ts';
import { nodeVariable } from './node-variable.ts';
import type { Death, Outcome } from './steps.ts';

/** A life that is over, and where it left what it left. */
export interface Ended {
  readonly life: Life;
  readonly directory: string;
  readonly state: string;
  readonly mark: string;
  /** Those that the run attached to. */
  readonly nodes: readonly number[];
  readonly outcome: Outcome<Lived>;
}

const undoneWithinMs = 30_000;
let made = 0;

/** Lives these lives side by side in one framework, each to its end or to its step to die at, below `place`. */
export async function live(
  program: string,
  place: string,
  plans: readonly (Death & { readonly life: Life })[],
): Promise<readonly Ended[]> {
  const lives = await Promise.all(
    plans.map(async ({ life, killAt, withoutWatchdog }) => {
      made += 1;
      const directory = join(place, String(made));
      mkdirSync(directory);
      const state = join(directory, 'state');
      const attachTo = life.isAttached ? [await startNode(directory), await startNode(directory)] : [];
      return { life, killAt, withoutWatchdog, directory, state, attachTo };
    }),
  );
  const markedLives = lives.map(({ life, directory, state, attachTo: nodes }) => {
    return { life, directory, state, mark: markOf({ runId: 'kill-points', directory, state }), nodes };
  });
  try {
    const outcomes = await act(program, lives);
    return markedLives.map((one, place) => ({ ...one, outcome: outcomes[place]! }));
  } catch (error) {
    markedLives.forEach(cleanUp);
    throw error;
  }
}

/** A process of somebody else's, which no run may end. */
async function startNode(directory: string): Promise<number> {
  const { identity, child } = await spawnProcess({
    ...sleeping,
    environment: { [nodeVariable]: directory },
    stdio: 'ignore',
  });
  child.unref();
  return identity.pid;
}

/** Starts a framework that carries out these orders, and resolves with what became of each once it has ended. */
export async function act(program: string, orders: readonly KillOrders[]): Promise<readonly Outcome<Lived>[]> {
  const { child, exited } = await spawnProcess({
    executable: process.execPath,
    arguments: [program, JSON.stringify(orders)],
    environment: {},
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  // A watchdog takes that as the end of its framework.
  child.stdin!.end();
  const [out, error, exit] = await Promise.all([text(child.stdout!), text(child.stderr!), exited]);
  if (exit.exitCode !== 0 && exit.signal !== 'SIGKILL') {
    throw new Error(`${JSON.stringify(orders.map(({ life }) => life))} failed: ${error}`);
  }
  // A watchdog says that it is ready first.
  return JSON.parse(out.trim().split('\n').at(-1)!) as readonly Outcome<Lived>[];
}

/** What of a life is still there, in its files and among the processes. */
export const residueOf = (ended: Ended): readonly string[] => [...filesOf(ended), ...processesOf(ended)];

/** Its record, its open entries, what its nodes read to harm themselves. */
function filesOf({ directory, state }: Ended): readonly string[] {
  const journals = ['processes.jsonl', 'undo.jsonl'].map((name) => join(directory, name));
  return [
    ...readRunRecords(state).map(({ path }) => path),
    ...journals.filter((path) => existsSync(path)).flatMap((path) => unfinishedIds(path).map((id) => `${path}: ${id}`)),
    ...[0, 1].map((index) => join(directory, `node-${index}`, 'harm.json')).filter((file) => existsSync(file)),
  ];
}

/** Its processes, running or stopped, and its watchdog; and of the nodes that were there before it, those that are not. */
function processesOf({ directory, mark, nodes }: Ended): readonly string[] {
  const attached = nodes.length === 0 ? [] : processesWith(nodeVariable, directory);
  return [
    ...processesMarked(mark).map(({ pid }) => `process ${pid}`),
    ...pidsNaming(directory).map((pid) => `process ${pid}, which names the run`),
    ...(attached.length === nodes.length ? [] : [`${attached.length} of ${nodes.length} nodes that were there before`]),
    ...attached.filter((node) => stateOf(node) !== 'running').map((node) => `node ${node.pid}, ${stateOf(node)}`),
  ];
}

/** Processes with this directory among their arguments: the watchdog carries no mark. */
function pidsNaming(directory: string): readonly number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`${directory}/`);
      } catch {
        return false;
      }
    })
    .map(Number);
}

export async function untilClean(ended: Ended, what: string): Promise<void> {
  const deadline = performance.now() + undoneWithinMs;
  for (;;) {
    // Files first: to look through all processes takes milliseconds, and their record goes last.
    if (filesOf(ended).length === 0 && processesOf(ended).length === 0) {
      return;
    }
    if (performance.now() > deadline) {
      throw new Error(`${what} leaves ${residueOf(ended).join(', ')}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Ends what was started for one life, whatever became of it. */
export function cleanUp({ directory, mark }: Pick<Ended, 'directory' | 'mark'>): void {
  for (const identity of [...processesMarked(mark), ...processesWith(nodeVariable, directory)]) {
    signal(identity, 'SIGKILL');
  }
}

/** As `qflow-chaos recover` does, for this life alone. @throws when something is left */
export async function recoverAll({ state }: Pick<Ended, 'state'>): Promise<void> {
  for (const leftover of findLeftovers(state).leftovers) {
    const { left } = await recover(leftover);
    if (left.length > 0) throw new Error(`recover leaves ${left.join(', ')}`);
  }
}
