import { type Checker, FINAL_READS, fail, inconclusive, isPhase, linesOf, operations, pass } from '@qflow/checkers';
import { flowSteps } from '../../workloads/marking-flow.ts';

/** Reads operations `start`, `pause`, `abort`, `signal` and `read` of the workload `flows`, and the phase `final-reads`. */
export function nothingLeftUndone({ afterMs }: { readonly afterMs: number }): Checker {
  return {
    name: 'nothing-left-undone',
    meaning: 'After a long idle time, every execution that nobody paused or aborted has ended, and listens no more.',
    category: 'liveness',

    check(history) {
      const all = operations(history);
      const idleNs = history.events.find((event) => isPhase(event) && event.phase === FINAL_READS)?.time ?? Infinity;
      const late = all.filter(
        ({ outcome, invocation }) => outcome === 'ok' && invocation.time >= idleNs + afterMs * 1e6,
      );
      const stopped = new Set(all.flatMap(({ f, key }) => (f === 'pause' || f === 'abort' ? [key] : [])));
      let judged = 0;
      for (const start of all.filter(({ f, outcome }) => f === 'start' && outcome === 'ok')) {
        const { mark, log } = start.value as { readonly mark: string; readonly log: string };
        const read = late.find(({ key }) => key === log);
        if (read === undefined || stopped.has(mark)) continue;
        judged += 1;
        if (
          String(read.result)
            .split(' ')
            .includes(`${mark}.${flowSteps.at(-1)}`)
        )
          continue;
        return fail(`${start.result} never came to its last step`, [...linesOf(start), ...linesOf(read)]);
      }
      const mayListen = all.filter(({ f, outcome }) => f === 'start' && outcome !== 'fail').length - judged;
      const heard = late.find(({ f, result }) => f === 'signal' && Number(result) > mayListen);
      if (heard !== undefined) {
        return fail(`${heard.result} executions got an event, and at most ${mayListen} were not over`, linesOf(heard));
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive(`no log was read after ${afterMs} ms without requests`);
    },
  };
}
