import { type Checker, fail, inconclusive, isNodeEvent, isPhase, type NodeEvent, pass } from '@qflow/checkers';
import { contractPrefix } from '../../workloads/contracts/contract.ts';
import { field } from '../field.ts';
import { runawaysIn } from './runaways.ts';

export interface FlowsCompleteOptions {
  /** From the start of an execution to its end, failures of its executors included. */
  readonly withinMs: number;
}

/**
 * What was started too late to be judged is left out, and so are runaways and contract tests. Reads node events
 * `execution-started` with `{execution}`, and `execution-ended` with `{execution, status, height}`.
 */
export function flowsComplete({ withinMs }: FlowsCompleteOptions): Checker {
  return {
    name: 'flows-complete',
    meaning: 'Every flow completes within the bound, and all nodes report the same ending.',
    category: 'liveness',
    timing: true,
    reads: ['execution-started', 'execution-ended'],

    check(history) {
      const { events } = history;
      const runaways = runawaysIn(history);
      const said = events.filter(isNodeEvent).filter(({ honest }) => honest);
      const started = firstOf(said, 'execution-started');
      const ended = firstOf(said, 'execution-ended');
      const lastNs = events.reduce((latest, { time }) => Math.max(latest, time), 0);
      const baselineNs = events.find((event) => isPhase(event) && event.phase === 'baseline')?.time ?? 0;
      const tookMs: number[] = [];

      for (const event of said.filter(({ event }) => event === 'execution-ended')) {
        const first = ended.get(executionOf(event))!;
        if (field(event, 'status') === field(first, 'status') && field(event, 'height') === field(first, 'height'))
          continue;
        return fail(`${first.node} and ${event.node} say otherwise of how ${executionOf(event)} ended`, [
          { ...first },
          { ...event },
        ]);
      }
      for (const [execution, start] of started) {
        if (runaways.has(execution) || String(field(start, 'flow')).startsWith(contractPrefix)) continue;
        const end = ended.get(execution);
        if (end === undefined) {
          if (lastNs - start.time <= withinMs * 1e6) continue;
          return fail(`${execution} has not ended within ${withinMs} ms`, [{ ...start }]);
        }
        if (field(end, 'status') !== 'completed')
          return fail(`${execution} ended as ${field(end, 'status')}`, [{ ...end }]);
        // An execution of the warm-up waits for the nodes' threads to start.
        if (start.time >= baselineNs) tookMs.push((end.time - start.time) / 1e6);
      }
      const longestMs = tookMs.reduce((longest, took) => Math.max(longest, took), 0);
      if (tookMs.length === 0) return inconclusive('no node said that an execution had ended');
      if (longestMs <= withinMs) return pass([{ executions: tookMs.length, longestMs, withinMs }]);
      return fail(`every execution completed, but one took ${longestMs.toFixed(0)} ms, allowed are ${withinMs}`, []);
    },
  };
}

/** The first event of this name of each execution, whoever said it. */
function firstOf(said: readonly NodeEvent[], name: string): ReadonlyMap<unknown, NodeEvent> {
  const first = new Map<unknown, NodeEvent>();
  for (const event of said) {
    const known = first.get(executionOf(event));
    if (event.event === name && (known === undefined || event.time < known.time)) first.set(executionOf(event), event);
  }
  return first;
}
const executionOf = (event: NodeEvent): unknown => field(event, 'execution');
