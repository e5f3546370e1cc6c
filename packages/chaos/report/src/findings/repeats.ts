import {
  type ChaosTestResults,
  type Finding,
  findingsOf,
  groupBy,
  namesBehind,
  type Occurrence,
  type Rerun,
  type RerunSelection,
  unitsOf,
} from '@qflow/core';
import { isEqual, uniq } from 'es-toolkit';
import { detailsOf } from '../details.ts';
import { groupsOf } from './groups.ts';
import { findingsOfRun } from './wording.ts';

/** One run of `again`. */
export interface Repeat {
  readonly rerun: Rerun;
  readonly selection: RerunSelection;
}

/** A run of one case or of a few endpoints, as `again` makes them, has seen only a part of a group. */
const isWhole = (result: ChaosTestResults): boolean =>
  !detailsOf(result).some(({ isPartial, tests }) => isPartial || tests?.othersFailed) &&
  !result.endpoints?.some(({ cause }) => cause === 'not-selected');

/**
 * The occurrences of a finding and of all that are shown with it, back to the last whole run that has it. `first` is the oldest of those
 * results. @param results the latest first
 */
export function historyOfGroup(id: string, results: Iterable<ChaosTestResults>) {
  const occurrences: Occurrence[] = [];
  let first: ChaosTestResults | undefined;
  for (const result of results) {
    const group = groupsOf(findingsOfRun(result)).find((members) => members.some((one) => one.id === id));
    if (group === undefined) continue;
    occurrences.push(...group.flatMap((one) => one.occurrences));
    first = result;
    if (isWhole(result)) break;
  }
  return { occurrences, first };
}

/** The ids of the failures that the fix of a finding need not remove: they share neither a line nor a tried fix with it. */
export function otherBugsBeside(id: string, result: ChaosTestResults): readonly string[] {
  const all = findingsOfRun(result).filter(({ status }) => status === 'new');
  const group: readonly Finding[] = groupsOf(all).find((members) => members.some((one) => one.id === id)) ?? [];
  const own = all.find((one) => one.id === id);
  const lineOf = ({ places: [place] }: Finding) => place?.line && `${place.file}:${place.line}`;
  // Without lines, only the group tells causes apart.
  const isAlike = (one: Finding): boolean =>
    !lineOf(one) || !lineOf(own!) || lineOf(one) === lineOf(own!) || (!!one.fix && isEqual(one.fix, own!.fix));
  return own ? all.filter((one) => !(group.includes(one) && isAlike(one))).map((one) => one.id) : [];
}

/** The tests in which the cases of its paths have run. Undefined where the result does not tell. */
function testsOf({ check, detail }: Occurrence): readonly string[] | undefined {
  const findings = findingsOf(check);
  const pairings = findings.flatMap(({ seenIn = [] }) => seenIn);
  const ofPaths = (detail.endpoints ?? [])
    .flatMap(unitsOf)
    .filter(({ name, id }) =>
      pairings.some(
        ({ endpoint, path, partner, partnerPath }) =>
          (endpoint === name && path === id) || (partner === name && partnerPath === id),
      ),
    )
    .flatMap(({ tests = [] }) => tests);
  return ofPaths.length === 0 ? undefined : [...findings.flatMap(({ tests = [] }) => tests), ...ofPaths];
}

/** @param occurrences in one experiment, the latest first */
function repeatsOf(occurrences: readonly Occurrence[]): readonly Repeat[] {
  const endpoints = occurrences
    .flatMap(({ check }) => findingsOf(check))
    .flatMap(({ endpoints: own = [] }) => own)
    // In a pattern, `*` would also match longer paths. A masked token, `***`, has to match any text.
    .map((name) => name.replace(/(?<!\*)\*(?!\*)/g, '{id}'));
  const tests = occurrences.map(testsOf);
  const areKnown = tests.every((names) => names?.every((name) => !name.includes('***')));
  const { rerun } = occurrences[0]!.detail;
  const selection = {
    endpoints: uniq(endpoints),
    tests: areKnown ? uniq(tests.flatMap((names) => names!)) : [],
    runsAllTests: true,
  };
  return rerun ? [{ rerun, selection }] : [];
}

/** The runs of all cases of the paths on which the findings of a group have shown. Each experiment gets one. */
export function repeatsOfGroup(occurrences: readonly Occurrence[]): readonly Repeat[] {
  const all = occurrences.filter(({ check }) => findingsOf(check).length > 0);
  // The shards of an experiment have ids of their own.
  const byExperiment = groupBy(all, ({ detail }) => namesBehind(detail.id).join(' '));
  return [...byExperiment.values()].flatMap(repeatsOf);
}
