import type { JobState, Violation } from '../../cases/violation.ts';
import { isNumber } from '../../instruments/effects/amounts.ts';
import { STEP } from '../../instruments/effects/facts.ts';
import { hasTime } from '../../instruments/effects/generated.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import { isJob } from '../../instruments/harness/profile.ts';
import type { Judging } from '../judging.ts';
import type { JobStates, Shown } from '../record.ts';

const word = /^[a-z][a-z_ -]{0,40}$/i;
/** A state of an error path may also promise more work. These values take the excuse away, and no word gives one. */
const goesOn = /retrying|retry$|queue|pending|wait|delay|schedul|backoff|pause/i;

const isUnset = (value = ''): boolean => ['', 'null', 'false'].includes(value);
const valuesIn = (all: readonly Shown[], path: string) => new Set(all.map((one) => one.get(path)));

/** `failed`: a state that no sound run shows. A list: the fields with a state that sound runs only pass through. */
export function judgeJobState(found: Shown, { passing, ends }: JobStates): 'failed' | readonly JobState[] {
  const all = [...passing, ...ends];
  const moving = [...new Set(all.flatMap((one) => [...one.keys()]))].filter(
    (path) => valuesIn(ends, path).size === 1 && valuesIn(all, path).size > 1,
  );
  const isWord = (value = ''): boolean => word.test(value) && !isUnset(value) && value !== 'true';
  const pathsWith = (isState: (value: string, path: string) => boolean) =>
    moving.filter((path) => [...valuesIn(all, path)].filter((value = '') => isState(value, path)).length > 1);
  const worded = pathsWith(isWord);
  // Beside a state in words, the text of an error ends nothing. A number may be a count of tries.
  const isFailure = ([path, value]: JobState): boolean =>
    worded.length > 0
      ? worded.includes(path) && isWord(value) && !valuesIn(all, path).has(value) && !goesOn.test(value)
      : !isUnset(value) && !isNumber(value) && !hasTime(value) && [...valuesIn(all, path)].every(isUnset);
  if ([...found].some(isFailure)) return 'failed';
  // The rest only tells where the job has stopped.
  const named = pathsWith((value, path) => isWord(value) || (/stat(e|us)$/i.test(path) && /^-?\d\d?$/.test(value)));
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

/** The work that a job has done before its read said that it has failed. Undefined unless that is an end which it may have. */
export function leftByFailedJob({ rule }: Violation, record: Judging<'success'>): readonly Line[] | undefined {
  const { job, runs, found, graderFor } = record;
  if (!job?.isPromised || (rule !== 'lost-job' && rule !== 'incomplete')) return undefined;
  if (judgeJobState(job.shown, job.states) !== 'failed') return undefined;
  const isOfJobAlone = ({ fact }: Line): boolean => {
    const writers = runs.calls.filter((call) => call.isDurable && isWrittenBy(fact, call));
    return writers.length > 0 && writers.every(isJob);
  };
  const done = runs.whole.filter((line) => isOfJobAlone(line) && found.some(({ text }) => text === line.text));
  const grader = graderFor({ after: 'fault', outcomes: [runs.whole, runs.none], calls: runs.calls });
  const left = grader.grade(done, []).missing;
  // A balance that a failed job has moved is wrong, whatever the job says.
  const isWrong = (line: Line): boolean =>
    grader.isInsistedOn(line) || [...line.fields.values()].some((text) => text.startsWith(STEP));
  return left.some(isWrong) ? undefined : left;
}
