import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';
import { runawaysIn, type ToldRunaway } from './runaways.ts';

/**
 * Reads the fault event `steps.run-away`, and node events `step-finished` with `{outcome, which, used}`, `execution-started`
 * and `execution-ended`.
 */
export function endsAtLimits(): Checker {
  return {
    name: 'ends-at-limits',
    meaning: 'Nodes end every runaway step at the limit that it was made to reach, and its execution fails.',
    category: 'safety',
    isFinalOnceFailed: true,
    reads: ['execution-started', 'execution-ended', 'step-finished'],

    check(history) {
      const runaways = runawaysIn(history);
      const ended = new Map<string, { steps: number; fuel: number; memoryBytes: number }>();
      for (const event of history.events.filter(isNodeEvent).filter(({ honest }) => honest)) {
        const runaway = runaways.get(field(event, 'execution'));
        if (runaway === undefined) continue;
        if (event.event === 'execution-ended' && field(event, 'status') === 'completed') {
          return fail(`an execution of "${runaway.flow}" completed`, [{ ...event }]);
        }
        // A machine that has too much to do, or fails, says nothing about the step.
        const outcome = endingOf(event);
        if (event.event !== 'step-finished' || outcome === 'busy' || outcome === 'host-error') continue;
        const wrong = wrongIn(runaway, outcome, usedIn(event));
        if (wrong !== null) return fail(`a step of "${runaway.flow}" ${wrong}`, [{ ...event }]);
        const known = ended.get(runaway.flow) ?? { steps: 0, fuel: 0, memoryBytes: 0 };
        const { fuel, memoryBytes } = usedIn(event);
        ended.set(runaway.flow, {
          steps: known.steps + 1,
          fuel: Math.max(known.fuel, fuel),
          memoryBytes: Math.max(known.memoryBytes, memoryBytes),
        });
      }
      const missing = [...runaways.values()].find(({ flow }) => !ended.has(flow));
      if (runaways.size === 0) return inconclusive('no node said that a flow had begun to run away');
      if (missing !== undefined) return inconclusive(`no step of "${missing.flow}" came to its end`);
      return pass([...ended].map(([flow, used]): Evidence => ({ flow, ...used })));
    },
  };
}

/** What is wrong with how it ended, or null. */
function wrongIn({ ends, limits }: ToldRunaway, outcome: unknown, used: ReturnType<typeof usedIn>): string | null {
  // Where the clock is to end it, a quick machine may come to the end of the fuel first.
  if (outcome !== ends && !(ends === 'deadline' && outcome === 'fuel'))
    return `ended by ${outcome}, and not by ${ends}`;
  if (used.fuel > limits.fuel) return `used ${used.fuel} units of fuel, and had ${limits.fuel}`;
  return used.memoryBytes > limits.memoryBytes
    ? `took ${used.memoryBytes} bytes of memory, and might take ${limits.memoryBytes}`
    : null;
}

/** Which limit a step came to, or what else ended it. */
const endingOf = (event: NodeEvent): unknown =>
  field(event, 'outcome') === 'limit' ? field(event, 'which') : field(event, 'outcome');

function usedIn(event: NodeEvent): { readonly fuel: number; readonly memoryBytes: number } {
  const { fuel = 0, memoryBytes = 0 } = (field(event, 'used') ?? {}) as Partial<ReturnType<typeof usedIn>>;
  return { fuel, memoryBytes };
}
