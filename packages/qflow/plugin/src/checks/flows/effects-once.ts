import {
  type Checker,
  FINAL_READS,
  fail,
  inconclusive,
  isNodeEvent,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { flowSteps } from '../../workloads/marking-flow.ts';
import { wrongEvents } from './received-events.ts';

/**
 * Of flows that wait for events, each receives those published since it began, once and in their order.
 * Reads operations `start` with `{mark, log}` and `read` of the workload `flows`, and node events `execution-ended`.
 */
export function effectsOnce(): Checker {
  return {
    name: 'effects-once',
    meaning: 'Each effect of a completed flow stands in its log exactly once, and no effect stands there twice.',
    category: 'safety',
    advice:
      'Give each request an identifier, and store it durably with the effect: a repeated request must get the first response.',
    isFinalOnceFailed: true,
    reads: ['execution-ended'],

    check(history) {
      const all = operations(history);
      const logs = all.filter(
        ({ f, outcome, result }) => f === 'read' && outcome === 'ok' && typeof result === 'string',
      );
      for (const read of logs) {
        const twice = repeated(marksIn(read));
        const flaw = twice === undefined ? wrongEvents(String(read.result)) : `"${twice}" stands more than once`;
        if (flaw === null) continue;
        return fail(`${flaw} in "${read.key}"`, [{ ...read.invocation }, { ...read.completion }]);
      }

      const endedAtNs = new Map(
        history.events.filter(isNodeEvent).flatMap(({ event, value, time }) => {
          const { execution, status } = (value ?? {}) as { readonly execution?: string; readonly status?: string };
          // Of one that was aborted nobody can tell how far it had come.
          const isWhole = event === 'execution-ended' && execution !== undefined && status !== 'aborted';
          return isWhole ? [[execution, time] as const] : [];
        }),
      );
      let judged = 0;
      for (const start of all.filter(({ f, outcome }) => f === 'start' && outcome === 'ok')) {
        const { mark, log } = start.value as { readonly mark: string; readonly log: string };
        const endNs = endedAtNs.get(start.result as string);
        const reads = logs.filter(({ key, phase, invocation }) => {
          return key === log && phase === FINAL_READS && endNs !== undefined && invocation.time > endNs;
        });
        for (const read of reads) {
          judged += 1;
          const marks = new Set(marksIn(read));
          const lost = flowSteps.find((step) => !marks.has(`${mark}.${step}`));
          if (lost === undefined) continue;
          return fail(`${start.result} has completed, and the effect "${mark}.${lost}" is not in "${log}"`, [
            { ...start.invocation },
            { ...start.completion },
            { ...read.completion },
          ]);
        }
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no log was read after executions had completed');
    },
  };
}

const marksIn = ({ result }: Operation): readonly string[] =>
  String(result)
    .split(' ')
    .filter((mark) => mark !== '');

function repeated(marks: readonly string[]): string | undefined {
  const seen = new Set<string>();
  return marks.find((mark) => seen.size === seen.add(mark).size);
}
