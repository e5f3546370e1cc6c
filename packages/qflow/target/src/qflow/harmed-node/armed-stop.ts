import type { ArmedStop } from '@qflow/core';
import type { HostPorts } from '@qflow/engine-host';
import type { Json, Trace } from '@qflow/ports';
import type { Gate } from './gate.ts';

/** After these a node stops only once what was sent before has left for the sockets: until then it may wait in the process. */
const isSending = (event: string): boolean => event.endsWith('-sent');

/** How the process stands still. Both return, or resolve, when it goes on. */
export interface Stopping {
  now(): void;
  /** Shuts the gate at once. `report` is called right before the stop, with whether everything had left in time. */
  afterFlush(report: (flushed: boolean) => void): void;
}

export interface ArmableTrace extends Trace {
  /** The process stops at the `nth` such event from now on; null: at none. */
  arm(stop: ArmedStop | null): void;
}

/**
 * A trace that stops the process where it was told to. A stop is itself an event, `armed-stop` with `{event, nth, flushed}`,
 * told right before.
 */
export function armableTrace(trace: Trace, stopping: Stopping): ArmableTrace {
  let armed: { readonly stop: ArmedStop; left: number } | null = null;

  function emit(event: string, value: Json): void {
    trace.emit(event, value);
    if (armed !== null && matches(armed.stop, event, value)) {
      armed.left -= 1;
      if (armed.left === 0) {
        const { stop } = armed;
        armed = null;
        stopAt(stop);
      }
    }
  }

  function stopAt({ event, nth }: ArmedStop): void {
    const report = (flushed: boolean | null) => trace.emit('armed-stop', { event, nth, flushed });
    if (isSending(event)) {
      stopping.afterFlush(report);
    } else {
      report(null);
      stopping.now();
    }
  }

  return {
    emit,
    arm(stop) {
      armed = stop === null ? null : { stop, left: stop.nth };
    },
  };
}

function matches({ event, where = {} }: ArmedStop, emitted: string, value: Json): boolean {
  return (
    event === emitted &&
    Object.entries(where).every(
      ([field, wanted]) =>
        typeof value === 'object' &&
        value !== null &&
        !Array.isArray(value) &&
        JSON.stringify((value as { readonly [field: string]: Json })[field]) === JSON.stringify(wanted),
    )
  );
}

/** What was sent before has this long to leave; a peer that reads nothing must not keep the node from stopping. */
const flushWithinMs = 500;

export function stoppingBehind(gate: Gate, network: Pick<HostPorts['network'], 'flushed'>): Stopping {
  const now = () => void process.kill(process.pid, 'SIGSTOP');
  return {
    now,
    afterFlush(report) {
      gate.shut();
      void network.flushed(flushWithinMs).then((flushed) => {
        report(flushed);
        now();
        // Here it goes on after SIGCONT.
        gate.open();
      });
    },
  };
}
