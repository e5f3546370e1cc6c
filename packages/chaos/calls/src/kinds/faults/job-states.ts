import type { JobState } from '../../cases/violation.ts';

const word = /^[a-z][a-z_ -]{0,40}$/i;
/** An error path writes these too, and they promise more work. */
const goesOn = /retry|queue|pending|wait|delay|schedul/i;

/** The fields of one response to the read of a job. */
export type Shown = ReadonlyMap<string, string>;

/** The responses to the read of a job in runs without a fault. */
export interface JobStates {
  readonly passing: readonly Shown[];
  readonly ends: readonly Shown[];
}

const isUnset = (value = ''): boolean => ['', 'null', 'false'].includes(value);
const valuesIn = (all: readonly Shown[], path: string) => new Set(all.map((one) => one.get(path)));

/** `failed`: a state that no sound run shows. A list: the fields with a state that sound runs only pass through. */
export function judgeJobState(found: Shown, { passing, ends }: JobStates): 'failed' | readonly JobState[] {
  const all = [...passing, ...ends];
  const moving = [...new Set(all.flatMap((one) => [...one.keys()]))].filter(
    (path) => valuesIn(ends, path).size === 1 && valuesIn(all, path).size > 1,
  );
  const isState = (path: string, value = ''): boolean =>
    (word.test(value) && !isUnset(value) && value !== 'true') || (/stat(e|us)$/i.test(path) && /^-?\d\d?$/.test(value));
  const named = moving.filter((path) => [...valuesIn(all, path)].filter((value) => isState(path, value)).length > 1);
  // Beside a named state, the text of an error ends nothing.
  const isFailure = ([path, value]: JobState): boolean =>
    named.length > 0
      ? named.includes(path) && isState(path, value) && !valuesIn(all, path).has(value) && !goesOn.test(value)
      : /err|fail/i.test(path) && !isUnset(value) && [...valuesIn(all, path)].every(isUnset);
  if ([...found].some(isFailure)) return 'failed';
  const flags = moving.filter((path) => /^(true|false)$/.test(found.get(path) ?? ''));
  const states = named.length > 0 ? named : flags;
  if (states.length > 0)
    return [...found].filter(([path, value]) => states.includes(path) && !valuesIn(ends, path).has(value));
  // Without a field for its state, a job is under way until its result shows.
  const result = [...ends[0]!.keys()].find(
    (path) =>
      isUnset(found.get(path)) &&
      valuesIn(passing, path).has(found.get(path)) &&
      ![...valuesIn(ends, path)].some(isUnset),
  );
  return result === undefined ? [] : [[result, 'empty']];
}
