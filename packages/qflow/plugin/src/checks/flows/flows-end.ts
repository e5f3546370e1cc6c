import { type Checker, fail, inconclusive, isNodeEvent, isPhase, type NodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';
import { runawaysIn } from './runaways.ts';

export interface FlowsEndOptions {
  /** Of the executions that began before the harm was healed, the share that has to have ended when the run does. */
  readonly share: number;
  /** An execution that has not ended when so many that began after it have is left behind for good. */
  readonly overtakenBy: number;
}

/**
 * It asks for no time, and leaves room for those that are still under way on a busy machine, which makes all of them
 * late. Runaways are left out. Reads node events `execution-started` and `execution-ended` with `{execution}`, and the
 * phase `recovery`.
 */
export function flowsEnd({ share, overtakenBy }: FlowsEndOptions): Checker {
  return {
    name: 'flows-end',
    meaning: 'Most flows have ended when the run ends, and none stays behind while many later ones end.',
    category: 'liveness',
    reads: ['execution-started', 'execution-ended'],

    check(history) {
      const { events } = history;
      const runaways = runawaysIn(history);
      const recovery = events.find((event) => isPhase(event) && event.phase === 'recovery');
      if (recovery === undefined) return inconclusive('the run did not come to its recovery');
      const said = events
        .filter(isNodeEvent)
        .filter((event) => event.honest && !runaways.has(field(event, 'execution')))
        .sort((one, other) => one.time - other.time);
      const all = [...executionsOf(said, 'execution-started')];
      const ended = executionsOf(said, 'execution-ended');
      const before = executionsOf(
        said.filter(({ time }) => time < recovery.time),
        'execution-started',
      );
      if (before.size === 0) return inconclusive('no node said that an execution had begun');

      const open = [...before].filter((execution) => !ended.has(execution));
      const measured = { started: before.size, ended: before.size - open.length };
      // The one that most have overtaken, if any.
      const [first] = open;
      if (first === undefined) return pass([measured]);
      if (measured.ended < share * before.size) {
        return fail(
          `${open.length} of ${before.size} executions that began before the recovery had not ended when the run did`,
          [{ ...measured, first: String(first) }],
        );
      }
      const overtaking = all.slice(all.indexOf(first) + 1).filter((execution) => ended.has(execution)).length;
      if (overtaking < overtakenBy) return pass([measured]);
      return fail(`${first} had not ended when the run did, and ${overtaking} that began after it had`, [
        { ...measured, first: String(first) },
      ]);
    },
  };
}

/** In the order in which they were first named. */
const executionsOf = (said: readonly NodeEvent[], name: string): ReadonlySet<unknown> =>
  new Set(said.filter(({ event }) => event === name).map((event) => field(event, 'execution')));
