import type { Holdings } from '@qflow/core';
import type { Log, Ports } from '@qflow/ports';

/** The ports of one life of a node, and what it holds through them. */
export interface Counted {
  readonly ports: Ports;
  holdings(): Holdings;
}

/** Counts open logs and live links as descriptors, and timers that are neither over nor cancelled. */
export function countHoldings(ports: Ports): Counted {
  const { clock, network, storage } = ports;
  let timers = 0;
  let logs = 0;

  function openLog(name: string): Log {
    const log = storage.openLog(name);
    logs += 1;
    let isOpen = true;
    return {
      ...log,
      close() {
        logs -= isOpen ? 1 : 0;
        isOpen = false;
        log.close();
      },
    };
  }

  return {
    ports: {
      ...ports,
      clock: {
        ...clock,
        after(delayMs, action) {
          let isSet = true;
          const over = (): void => {
            timers -= isSet ? 1 : 0;
            isSet = false;
          };
          timers += 1;
          const timer = clock.after(delayMs, () => {
            over();
            action();
          });
          return {
            cancel() {
              over();
              timer.cancel();
            },
          };
        },
      },
      storage: { ...storage, openLog },
    },
    holdings: () => ({ descriptors: logs + network.connected().length, timers }),
  };
}
