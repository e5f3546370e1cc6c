import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';
import { executionAt } from './stopped-executors.ts';

export interface ReassignedOptions {
  /** From the moment in which an executor was stopped to the moment in which another one began in its place. */
  readonly withinMs: number;
}

/** Reads node events `armed-stop` at a `step-started`, `step-reassigned` and `execution-ended` with `{execution}`. */
export function reassigned({ withinMs }: ReassignedOptions): Checker {
  return {
    name: 'reassigned',
    meaning:
      'When an executor stops, another node takes up its step within the bound, unless the flow ends without it.',
    category: 'liveness',
    timing: true,
    reads: ['armed-stop', 'step-started', 'step-reassigned', 'execution-ended'],

    check({ events }) {
      const said = events.filter(isNodeEvent).sort((one, other) => one.time - other.time);
      const measured: Evidence[] = [];
      for (const [place, stop] of said.entries()) {
        if (stop.event !== 'armed-stop' || field(stop, 'event') !== 'step-started') continue;
        const execution = executionAt(said, stop);
        const next = said.slice(place + 1).find((event) => {
          const isAfter = event.event === 'step-reassigned' || event.event === 'execution-ended';
          return isAfter && event.node !== stop.node && field(event, 'execution') === execution;
        });
        const tookMs = next === undefined ? Number.POSITIVE_INFINITY : (next.time - stop.time) / 1e6;
        if (tookMs > withinMs) {
          return fail(`what ${stop.node} was doing for ${execution} nobody took up within ${withinMs} ms`, [
            { ...stop },
            ...(next === undefined ? [] : [{ ...next }]),
          ]);
        }
        measured.push({ executor: stop.node, execution, by: next?.node, how: next?.event, afterMs: tookMs });
      }
      return measured.length > 0 ? pass(measured) : inconclusive('no executor was stopped at a step');
    },
  };
}
