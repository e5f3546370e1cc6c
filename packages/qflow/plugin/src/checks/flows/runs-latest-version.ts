import { type Checker, fail, inconclusive, isNodeEvent, linesOf, operations, pass } from '@qflow/checkers';
import { field } from '../field.ts';

/** Reads operations `create` and `start` of the workload `flows`, and node events `execution-started` with `{execution, version}`. */
export function runsLatestVersion(): Checker {
  return {
    name: 'runs-latest-version',
    meaning: 'No execution runs a version of its flow that another had replaced before it was asked for.',
    category: 'safety',
    isFinalOnceFailed: true,
    reads: ['execution-started'],

    check(history) {
      const done = operations(history).filter(({ outcome }) => outcome === 'ok');
      const creations = done.filter(({ f }) => f === 'create');
      const starts = new Map(done.filter(({ f }) => f === 'start').map((start) => [start.result, start]));
      let judged = 0;
      for (const event of history.events) {
        if (!isNodeEvent(event) || event.event !== 'execution-started') continue;
        const start = starts.get(field(event, 'execution') as string);
        const own = creations.find(({ result }) => result === field(event, 'version'));
        if (start === undefined || own === undefined) continue;
        judged += 1;
        const later = creations.find((one) => own.completedAt < one.invokedAt && one.completedAt < start.invokedAt);
        if (later === undefined) continue;
        const why = `${start.result} runs version "${own.result}", which "${later.result}" had replaced`;
        return fail(why, [...linesOf(later), ...linesOf(start), { ...event }]);
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no node said which version an execution runs');
    },
  };
}
