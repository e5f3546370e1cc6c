import { type History, isFaultEvent, isNodeEvent } from '@qflow/checkers';
import type { RunawayFlow } from '../../controls/controls.ts';
import { field } from '../field.ts';

/** A flow that was handed in to run away, as the fault event `steps.run-away` names it. */
export interface ToldRunaway extends Omit<RunawayFlow, 'definition'> {
  readonly flow: string;
}

/** The executions of such flows, by name: what they were meant to do was never meant to end well. */
export function runawaysIn({ events }: History): ReadonlyMap<unknown, ToldRunaway> {
  const flows = new Map<unknown, ToldRunaway>();
  for (const { f, value } of events.filter(isFaultEvent)) {
    const { flows: told } = (value ?? {}) as { readonly flows?: readonly ToldRunaway[] };
    if (f === 'steps.run-away') for (const one of told ?? []) flows.set(one.flow, one);
  }
  const executions = new Map<unknown, ToldRunaway>();
  for (const event of events.filter(isNodeEvent)) {
    const flow = event.event === 'execution-started' ? flows.get(field(event, 'flow')) : undefined;
    if (flow !== undefined) executions.set(field(event, 'execution'), flow);
  }
  return executions;
}
