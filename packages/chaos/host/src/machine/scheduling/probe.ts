import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { hostProgram } from '../../processes/entry-file.ts';

/** Measures how long the host keeps a ready thread waiting, whatever the framework's own event loop is doing. */
export interface SchedulingProbe {
  /** The longest wait since the last reading, in whole milliseconds. */
  read(): number;
  stop(): Promise<void>;
}

/** How often it asks to be woken: shorter starvation than this goes unseen, and costs no bound that is kept here. */
const everyMs = 20;

interface Thread {
  readonly worker: Worker;
  readonly online: Promise<unknown>;
  readonly longestMs: Int32Array;
  /** What each probe has not read yet. */
  readonly unread: Set<{ longestMs: number }>;
}

/** All clusters of a process have one host, and so share one thread. */
let shared: Thread | null = null;

/** Resolves once the probe runs, in a thread of its own. */
export async function startSchedulingProbe(): Promise<SchedulingProbe> {
  shared ??= startThread();
  const thread = shared;
  const own = { longestMs: 0 };
  handOut(thread);
  thread.unread.add(own);

  async function stop(): Promise<void> {
    if (thread.unread.delete(own) && thread.unread.size === 0) {
      shared = null;
      await thread.worker.terminate();
    }
  }
  try {
    await thread.online;
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    read() {
      handOut(thread);
      const { longestMs } = own;
      own.longestMs = 0;
      return longestMs;
    },
    stop,
  };
}

function startThread(): Thread {
  const longestMs = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(hostProgram('machine/scheduling/probe-worker.js'), {
    workerData: { longestMs, everyMs },
    // Flags of ours, such as --input-type, are not meant for it.
    execArgv: [],
  });
  return { worker, online: once(worker, 'online').then(() => worker.unref()), longestMs, unread: new Set() };
}

function handOut({ longestMs, unread }: Thread): void {
  const seenMs = Atomics.exchange(longestMs, 0, 0);
  for (const one of unread) {
    one.longestMs = Math.max(one.longestMs, seenMs);
  }
}
