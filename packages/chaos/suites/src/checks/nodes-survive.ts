import {
  type Checker,
  type FaultEvent,
  fail,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type NodeEvent,
  pass,
} from '@qflow/checkers';

/** Signals by which a run ends nodes. */
const sent: ReadonlySet<unknown> = new Set(['SIGKILL', 'SIGTERM']);

/**
 * No node ends by itself, whatever it runs out of, unless it has no memory left at all.
 *
 * Reads the node events `process-exited` with `{exitCode, signal}`, and `died` of nodes that are no processes; and
 * that harm was proved.
 */
export function nodesSurvive(): Checker {
  return {
    name: 'nodes-survive',
    meaning: 'No node ends by itself, whatever it runs out of, unless it has no memory left at all.',
    category: 'liveness',
    advice:
      'A node exited when a resource ran out. Set its own limits for connections, memory and storage below those of the machine. It has to refuse new work when an allocation fails, and go on.',

    check({ events }) {
      const ended = events
        .filter(isNodeEvent)
        .filter((event) => event.event === 'died' || isCrash(event))
        .find((event) => !events.some((faultEvent) => isFaultEvent(faultEvent) && leavesNothing(faultEvent, event)));
      if (ended !== undefined) {
        const { message } = (ended.value ?? {}) as { readonly message?: unknown };
        const why = typeof message === 'string' ? `: ${message}` : '';
        return fail(`${ended.node} ended by itself${why}`, [{ ...ended }]);
      }
      return events.some((event) => isFaultEvent(event) && event.phase === 'proved')
        ? pass()
        : inconclusive('no fault was injected');
    },
  };
}

function isCrash({ event, value }: NodeEvent): boolean {
  if (event !== 'process-exited') return false;
  const { exitCode, signal, unexpected } = (value ?? {}) as Readonly<Record<string, unknown>>;
  // The exit of a daemon has neither code nor signal.
  const isKnown = exitCode !== null || signal !== null;
  return unexpected !== undefined || (isKnown && exitCode !== 0 && !sent.has(signal));
}

/** It was refused all memory before it ended, and by then had it not back. */
function leavesNothing({ f, phase, value, time }: FaultEvent, ended: NodeEvent): boolean {
  const { node, megabytes } = (value ?? {}) as { readonly node?: unknown; readonly megabytes?: unknown };
  return f === 'resources.memory' && phase === 'invoked' && megabytes === 0 && node === ended.node && time < ended.time;
}
