import type { Machine } from '@qflow/core';
import type { Json } from '@qflow/ports';
import type { StrangersOrders } from '../capabilities/strangers-knocking.ts';

/** The program of a target that plays strangers, running. */
export interface StrangersProgram {
  /** Resolves once it does so; with false when it has ended. */
  told(orders: Omit<StrangersOrders, 'order'>): Promise<boolean>;
  /** What has come of it at this node so far; null where it is not. */
  account(node: string): Json;
  end(): Promise<void>;
}

interface Answer {
  readonly order: number;
  readonly at: Readonly<Record<string, Json>>;
}

/** The helper reads `StrangersOrders`, one a line. It answers each, and reports progress, by a line with an `Answer`. */
export async function startStrangers(machine: Machine): Promise<StrangersProgram> {
  const waiting = new Set<() => void>();
  const wake = (): void => {
    for (const look of waiting) {
      look();
    }
  };
  let latest: Answer = { order: 0, at: {} };
  let given = 0;
  let hasEnded = false;
  const helper = await machine.startHelper('strangers', (line) => {
    latest = JSON.parse(line) as Answer;
    wake();
  });
  void helper.exited.then(() => {
    hasEnded = true;
    wake();
  });

  return {
    told(orders) {
      given += 1;
      const order = given;
      helper.writeLine(JSON.stringify({ order, ...orders } satisfies StrangersOrders));
      return new Promise((resolve) => {
        const look = (): void => {
          if (hasEnded || latest.order >= order) {
            waiting.delete(look);
            resolve(!hasEnded);
          }
        };
        waiting.add(look);
        look();
      });
    },
    account: (node) => latest.at[node] ?? null,
    end: () => helper.kill(),
  };
}
