import type { CheckResult, ExperimentResult, OutputEnd } from '@qflow/core';
import { caseCounts } from '../cases/coverage.ts';
import { afterwards, isExit } from './afterwards.ts';
import { type Breach, breachesOf } from './breach.ts';
import { harmIn, isBeforeFaults, nearFault, sinceHarm } from './harm.ts';
import { trailOf } from './trail.ts';
import { capital, readable } from './wording.ts';

/** What happened in an experiment, as three sentences: what was done, what was seen, what came of it. */
export interface Story {
  readonly done: string;
  readonly seen: string;
  readonly after: string;
  /** Everything that broke, what showed first at the front. */
  readonly breaches: readonly Breach[];
}

export function storyOf(detail: ExperimentResult): Story {
  const breaches = breachesOf(detail);
  const [first] = breaches;
  const harm = detail.cases === undefined ? harmIn(detail) : [caseCounts(detail.cases)];
  const unproved = detail.faults.filter(({ injectedAtMs, proof }) => injectedAtMs !== null && !proof.proved).length;
  const done = [
    ...(harm.length === 0 ? ['no fault was injected'] : harm),
    ...(unproved === 0 ? [] : [`${unproved} more not verified`]),
  ];
  const names = nodesIn(detail);
  return {
    done: sentence(done.join(', '), names),
    seen: first === undefined ? sentence(readable(detail.reason), names) : seenIn(first, detail),
    after: sentence(afterwards(detail).join('; '), names),
    breaches,
  };
}

/** The story of one failed check; without one, that of the experiment's own reason. */
export const storyOfCheck = (detail: ExperimentResult, check: CheckResult | undefined): Story => ({
  ...storyOf({ ...detail, checks: check === undefined ? [] : [check] }),
  after: storyOf(detail).after,
});

/** One failed check as a sentence, with its moment among the faults. */
export function seenIn(breach: Breach, detail: ExperimentResult): string {
  if (detail.cases !== undefined)
    return sentence(
      breach.check.reason ?? '',
      detail.cases.flatMap(({ link }) => [link?.from, link?.to]),
    );
  return sentence(`${withoutLogFiles(breach)}${momentOf(breach, detail)}`, nodesIn(detail));
}

/** The experiment's reason names the log of a process that has exited. In the story that would hide the moment. */
function withoutLogFiles({ check, sentence: told }: Breach): string {
  const ends = check.evidence.flatMap((line): OutputEnd[] => Object(Object(line).value).output ?? []);
  return ends.reduce((text, { file }) => text.replace(` (${file})`, ''), told);
}

function momentOf({ check, steps, atMs }: Breach, { faults, configuration }: ExperimentResult): string {
  const [step] = steps;
  // The size of a loss names its nearest fault.
  const isLoss = check.evidence.some((line) => 'lostWrites' in Object(line));
  if (atMs === null || (isLoss && faults.some(({ proof }) => proof.proved))) return '';
  // An invariant is looked at long after it broke, and says by itself whether it needed a fault.
  if (check.name === 'invariant') return '';
  // The evidence of other checks may end before the violation does, and a generated scenario has conditions beside its faults.
  const isWhole = check.category === 'safety' || isExit(check.name);
  const seenAtMs = isExit(check.name) ? step!.fromMs : atMs;
  if (isWhole && configuration === undefined && isBeforeFaults(seenAtMs, faults))
    return '. No fault was needed: this happened before the first one';
  if (isExit(check.name)) return ` (${sinceHarm(seenAtMs, faults)})`;
  if (step === undefined || trailOf(check).requests.length === 0) return ` (${sinceHarm(atMs, faults)})`;
  return `. The ${step.operation?.f ?? 'request'} was sent ${nearFault(step.fromMs, faults)}`;
}

const nodesIn = ({ faults, checks }: ExperimentResult): readonly unknown[] => [
  ...faults.flatMap(({ nodes }) => nodes),
  ...checks.flatMap(({ evidence }) => evidence.map((line) => Object(line).node)),
];

/** A user's name for a node keeps its case, also as the first word. */
function sentence(text: string, names: readonly unknown[]): string {
  if (text === '') return '';
  return `${(names.includes(text.split(/[ ,]/)[0]) ? text : capital(text)).replace(/\.$/, '')}.`;
}
