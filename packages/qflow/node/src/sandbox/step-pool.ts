import type { StepOrder, StepRunner, Trace } from '@qflow/ports';
import type { EngineImage } from '@qflow/sandbox';
import { type StepAnswer, WorkerSlot } from './worker-slot.ts';

export interface StepPoolSettings {
  /** The built `worker.ts`. */
  readonly workerFile: string | URL;

  /** What steps run in; asked for with the first thread. */
  readonly engine: () => EngineImage;

  /** Worker threads, and so steps at one time. */
  readonly workers: number;

  /** Steps of one owner at one time: less than `workers`, so that one owner never holds all of them. */
  readonly runningPerOwner: number;

  readonly waitingPerOwner: number;

  /** Steps of all owners that wait. One more is answered with `busy`. */
  readonly waiting: number;

  readonly trace: Trace;
}

export interface StepPool extends StepRunner, AsyncDisposable {
  /** Starts a thread ahead of the first step. */
  warm(): void;

  /** Ends every thread. Steps under way and waiting are answered with a host error, and so are later ones. */
  close(): Promise<void>;
}

interface Waiting {
  readonly order: StepOrder;
  readonly answer: StepAnswer;
  /** A thread has it in its row. It keeps its place in the queue until it begins: the thread may stop before. */
  isInRow: boolean;
}

const mostFollowers = 15;

const isWanted = ({ order }: Waiting): boolean => order.isWanted?.() !== false;

/**
 * Runs steps in worker threads. A bulkhead keeps the owners apart, a bounded queue answers `busy` where waiting longer
 * would help nobody, and a thread that overruns twice its deadline is ended and replaced, at the cost of the step's owner.
 * Events: `step-shed`, `step-ended`, `step-worker-lost`.
 */
export function createStepPool(settings: StepPoolSettings): StepPool {
  const { trace } = settings;
  const waiting: Waiting[] = [];
  const running = new Map<string, number>();
  /** Threads that a step took with it, by its owner: each counts as his until there is another one in its place. */
  const wrecked = new Map<WorkerSlot, string>();
  let closed = false;
  let image: EngineImage | undefined;

  const slots = Array.from(
    { length: settings.workers },
    (): WorkerSlot =>
      new WorkerSlot(settings.workerFile, {
        onIdle: dispatch,
        onLost(reason, wasReady) {
          if (closed) {
            return;
          }
          trace.emit('step-worker-lost', { reason });
          if (!wasReady) {
            giveUpWithoutWorkers(reason);
          }
          openSlots();
        },
      }),
  );

  /** A thread that cannot even start would be replaced for ever: when none is left, whoever waits is told. */
  function giveUpWithoutWorkers(reason: string): void {
    if (slots.every(({ state }) => state === 'empty')) {
      for (const { answer } of waiting.splice(0)) {
        answer({ outcome: 'host-error', message: reason });
      }
    }
  }

  /** One thread for each step that no thread is there for. */
  function openSlots(steps = waiting.length): void {
    const ready = slots.filter(({ state }) => state === 'idle' || state === 'starting').length;
    const empty = slots.filter(({ state }) => state === 'empty');
    const owed = steps === 0 ? [] : empty.filter((slot) => wrecked.has(slot));
    for (const slot of new Set([...owed, ...empty.slice(0, Math.max(0, steps - ready))])) {
      image ??= settings.engine();
      slot.open(image);
    }
  }

  const runningOf = (owner: string): number => running.get(owner) ?? 0;

  function release(owner: string): void {
    const left = runningOf(owner) - 1;
    left === 0 ? running.delete(owner) : running.set(owner, left);
  }

  /** The longest waiting step whose owner may run one more. Those that nobody waits for any more are not started. */
  function takeNext(): Waiting | undefined {
    for (;;) {
      const at = waiting.findIndex(
        ({ order, isInRow }) => !isInRow && runningOf(order.owner) < settings.runningPerOwner,
      );
      const [next] = at < 0 ? [] : waiting.splice(at, 1);
      if (next === undefined || isWanted(next)) {
        return next;
      }
      later(next.answer, { outcome: 'busy', message: 'the step was not started: nobody waits for it any more' });
    }
  }

  /** Gives idle workers their next steps. */
  function dispatch(): void {
    const idle = slots.filter(({ state }) => state === 'idle');
    for (const [slot, owner] of wrecked) {
      if (idle.includes(slot)) {
        wrecked.delete(slot);
        release(owner);
      }
    }
    for (const slot of idle) {
      const next = takeNext();
      if (next === undefined) {
        return;
      }
      const { owner } = next.order;
      running.set(owner, runningOf(owner) + 1);
      runRow(slot, [next, ...followersOf(owner)]);
    }
  }

  /**
   * Steps that would only wait for the owner's thread go to it at once. Otherwise the thread waits for the main thread after each
   * step. A busy node then spends its processor on many small blocks.
   */
  function followersOf(owner: string): Waiting[] {
    if (runningOf(owner) < settings.runningPerOwner) {
      return [];
    }
    const own = waiting.filter(({ order, isInRow }) => order.owner === owner && !isInRow);
    return own.slice(0, mostFollowers).filter(isWanted);
  }

  function runRow(slot: WorkerSlot, row: Waiting[]): void {
    for (const step of row) step.isInRow = true;
    const orders = row.map(({ order }) => order);
    slot.run(orders, (outcome, goesOn) => {
      const { order, answer } = row.shift()!;
      if (goesOn) {
        waiting.splice(waiting.indexOf(row[0]!), 1);
      } else {
        for (const step of row) step.isInRow = false;
        endRow(slot, order, outcome);
      }
      answer(outcome);
    });
  }

  function endRow(slot: WorkerSlot, { owner, run }: StepOrder, outcome: Parameters<StepAnswer>[0]): void {
    if (outcome.outcome === 'deadline' || outcome.outcome === 'host-error') {
      trace.emit('step-ended', { execution: run.execution, step: run.step, owner, reason: outcome.message });
      wrecked.set(slot, owner);
    } else {
      release(owner);
    }
  }

  function refusal({ owner }: StepOrder): string | undefined {
    const own = waiting.filter(({ order }) => order.owner === owner).length;
    if (waiting.length >= settings.waiting) {
      return `${waiting.length} steps wait already`;
    }
    return own >= settings.waitingPerOwner ? `${own} steps of ${owner} wait already` : undefined;
  }

  const later = (answer: StepAnswer, outcome: Parameters<StepAnswer>[0]): void => {
    setImmediate(() => answer(outcome));
  };

  const pool: StepPool = {
    submit(order, answer) {
      if (closed) {
        later(answer, { outcome: 'host-error', message: 'the node is stopping' });
        return;
      }
      const reason = refusal(order);
      if (reason !== undefined) {
        trace.emit('step-shed', { owner: order.owner, reason });
        later(answer, { outcome: 'busy', message: `the step was not started: ${reason}` });
        return;
      }
      waiting.push({ order, answer, isInRow: false });
      openSlots();
      setImmediate(dispatch);
    },

    warm() {
      openSlots(closed ? 0 : 1);
    },

    async close() {
      closed = true;
      for (const { answer } of waiting.splice(0)) {
        answer({ outcome: 'host-error', message: 'the node is stopping' });
      }
      await Promise.all(slots.map((slot) => slot.close()));
    },

    [Symbol.asyncDispose]: () => pool.close(),
  };
  return pool;
}
