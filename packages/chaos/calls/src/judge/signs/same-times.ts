import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Line } from '../../instruments/effects/masks.ts';
import type { Call } from '../../instruments/trace/call.ts';

// Two stamps or expiries may be equal by chance, so `sharedBy` leaves times out. But those follow the clock, and lie no further apart
// than their requests. Times that lie much further apart in every serial run follow from the data, as the next free slot does.

interface Run {
  readonly lines: readonly Line[];
  readonly calls?: readonly Pick<Call, 'startNs' | 'endNs'>[];
}

/** The runs of one order have one name, and the oldest comes first. */
type Serial = Run & { readonly name: string };

/** Many columns hold whole seconds. */
const GRAIN_MS = 1_000;
/** A coarser clock, such as a date, turns in at most one of so many runs that are this much shorter than its grain. */
const MARGIN = 4;
const DAY_MS = 86_400_000;

/** One line for each table in which a race has given out a time twice. */
export function sameTimesIn(race: Run, serial: readonly Serial[]): readonly Line[] {
  const written = race.lines.filter(
    ({ fact }) => fact.times && !fact.expires && traitsOf(fact.store!.protocol).effect === 'stores',
  );
  return groupsOf(serial.length > 1 ? written : [], ({ name }) => name).flatMap((rows) => {
    const { name, fact } = rows[0];
    const paths = [...new Set(rows.flatMap(({ fields }) => [...fields.keys()]))].filter((path) =>
      isGivenTwice(race, serial, (run) => timesIn(run, name, path)),
    );
    if (paths.length === 0) return [];
    return {
      fact: { ...fact, kind: 'shared', owner: '', row: '' },
      name: `times ${name}`,
      fields: new Map(paths.map((path) => [path, 'the same'])),
      text: JSON.stringify(['times', name, paths]),
    };
  });
}

function isGivenTwice(race: Run, serial: readonly Serial[], timesOf: (run: Run) => readonly number[]): boolean {
  const times = timesOf(race);
  const distinct = countApart(times, slackOf(race));
  const hasMore = (run: Run): boolean =>
    timesOf(run).length === times.length &&
    countApart(timesOf(run), MARGIN * Math.max(slackOf(run), slackOf(race))) > distinct;
  return (
    distinct < times.length &&
    serial.every(hasMore) &&
    !groupsOf(serial, ({ name }) => name).some((runs) => isRandom(runs.map(timesOf)))
  );
}

const timesIn = ({ lines }: Run, name: string, path: string): readonly number[] =>
  lines
    .flatMap((line) => (line.name === name && line.fact.times?.().get(path)) || [])
    .sort((one, other) => one - other);

const countApart = (times: readonly number[], byMs: number): number =>
  times.filter((ms, at) => at === 0 || ms - times[at - 1]! > byMs).length;

/** The greatest distance between two readings of the clock in a run. Without its calls, it may have lasted any time. */
function slackOf({ calls = [] }: Run): number {
  const moments = calls.flatMap(({ startNs, endNs }) => [startNs, endNs ?? startNs]).sort((one, other) => one - other);
  return GRAIN_MS + ((moments.at(-1) ?? Infinity) - (moments[0] ?? 0)) / 1e6;
}

/**
 * From run to run, jitter goes back and changes its distances. Free slots go back only with new data or as times of day, and
 * change their distances only at a break.
 */
function isRandom(runs: readonly (readonly number[])[]): boolean {
  const spans = runs.map((times) => times.at(-1)! - times[0]!);
  const goesBack = runs.slice(1).some((times, run) => times.some((ms, at) => ms > DAY_MS && ms < runs[run]![at]!));
  return goesBack && Math.max(...spans) - Math.min(...spans) > GRAIN_MS;
}
