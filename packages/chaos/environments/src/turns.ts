import type { ClusterNode, Means, Turns } from '@qflow/core';

/** A process that stands still and runs in turns. */
interface TakingTurns {
  /** No turn follows. The process is left as it is at this moment. */
  end(): void;
}

export interface TurnTaker {
  /** Both say whether the process is still there: once it is gone, no turn follows. */
  stop(): boolean;
  goOn(): boolean;
  after(delayMs: number, action: () => void): { cancel(): void };
}

/** Begins with standing still. */
export function takeTurns({ stoppedMs, runningMs }: Turns, { stop, goOn, after }: TurnTaker): TakingTurns {
  let isOver = false;
  let timer = { cancel: (): void => undefined };
  const halt = (): void => {
    if (!isOver && stop()) {
      timer = after(stoppedMs, run);
    }
  };
  const run = (): void => {
    if (!isOver && goOn()) {
      timer = after(runningMs, halt);
    }
  };
  halt();
  return {
    end() {
      isOver = true;
      timer.cancel();
    },
  };
}

/** The present process of a node. */
export interface SlowedProcess extends TurnTaker {
  /** Resolves once it runs, or is gone. */
  resume(): Promise<void>;
}

export interface Slowing extends Means {
  /** The process of the node has ended, and its turns with it. */
  forget(name: string): void;
  close(): void;
}

/** Slows nodes by turns of standing still, which end with this program. */
export function slowing(processOf: (node: ClusterNode) => SlowedProcess): Slowing {
  const slowed = new Map<string, { readonly process: SlowedProcess; readonly turns: TakingTurns }>();
  const forget = (name: string): void => {
    slowed.get(name)?.turns.end();
    slowed.delete(name);
  };
  return {
    async apply(node, turns: Turns) {
      forget(node.name);
      const process = processOf(node);
      slowed.set(node.name, { process, turns: takeTurns(turns, process) });
    },
    async lift(name, begins) {
      const found = slowed.get(name);
      if (found !== undefined) {
        begins();
        forget(name);
        await found.process.resume();
      }
    },
    on: async () => [...slowed.keys()],
    forget,
    close() {
      for (const name of [...slowed.keys()]) {
        forget(name);
      }
    },
  };
}
