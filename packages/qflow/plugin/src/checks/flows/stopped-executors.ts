import type { NodeEvent } from '@qflow/checkers';
import { field } from '../field.ts';

/** What an executor says right after it has begun a step, has signed what it came to, or has handed it in. */
const ofSteps: ReadonlySet<unknown> = new Set(['step-started', 'attested', 'leg-sent']);

/** Whether the node that said `armed-stop` stopped itself as it executed a step of a flow. */
export const isAtStep = (stop: NodeEvent): boolean => ofSteps.has(field(stop, 'event'));

/** The execution that a node was at when it stopped itself. `said`: in the order of time. */
export function executionAt(said: readonly NodeEvent[], stop: NodeEvent): unknown {
  const step = said
    .slice(0, said.indexOf(stop))
    .findLast(({ node, event }) => node === stop.node && event === field(stop, 'event'));
  return step === undefined ? undefined : field(step, 'execution');
}

/**
 * The first event by which another node shows that the execution went on without the stopped one: it has ended, or a leg
 * of it is committed, of which nobody had said so before. `over`: it had ended before, and the stopped node lagged behind.
 */
export function goesOn(said: readonly NodeEvent[], stop: NodeEvent): NodeEvent | 'over' | undefined {
  const execution = executionAt(said, stop);
  const known = new Set<unknown>();
  for (const event of said) {
    const isProgress = event.event === 'leg-committed' || event.event === 'execution-ended';
    if (!isProgress || field(event, 'execution') !== execution) continue;
    const what = event.event === 'execution-ended' ? 'end' : field(event, 'leg');
    if (event.time >= stop.time && event.node !== stop.node && !known.has(what)) return event;
    known.add(what);
  }
  return known.has('end') ? 'over' : undefined;
}
