import { findingsOf } from './case.ts';
import { byCause, idOfCause } from './causes.ts';
import { type Consequence, consequences, type Finding, type Level, levelOf } from './finding.ts';
import { firstCaseOf, printRerun, type RerunSelection } from './replay.ts';
import type { CheckResult, ExperimentResult } from './result.ts';

/** A finding in one experiment. `check` has only its evidence. */
export interface Occurrence {
  readonly detail: ExperimentResult;
  readonly check: CheckResult & { readonly why?: string; readonly finding?: string | undefined };
  readonly status: Finding['status'];
}

export interface FindingWithEvidence extends Finding {
  readonly level: Level;
  /** The first one is shown. */
  readonly occurrences: readonly [Occurrence, ...Occurrence[]];
}

type Description = readonly [Consequence, title: string];

const ofCategories: Readonly<Record<NonNullable<CheckResult['category']>, Description>> = {
  safety: ['data', 'results are wrong'],
  durability: ['data', 'acknowledged data is missing'],
  liveness: ['crash', 'the service stops'],
  recovery: ['crash', 'the system does not recover'],
  residue: ['leftover', 'something is left behind'],
  performance: ['other', 'the system is too slow or too costly'],
  other: ['other', 'an expectation is not met'],
};

/** These checks share their category with others, and mean something else. */
const ofChecks = new Map<string, Description>([
  ['drains', ['crash', 'requests are dropped']],
  ['whole-traffic', ['minor', 'the recording is incomplete']],
  ['stores-used', ['minor', 'a described store is idle']],
  ['outside-named', ['minor', 'an outside call is not tested']],
  ['fresh-responses', ['minor', 'a write responds with the older value']],
  ['lives', ['crash', 'a process exits']],
  ['stays-up', ['crash', 'a node exits']],
]);

/** The findings of a run by consequence, and the accepted ones last. */
export function findingsIn(details: readonly ExperimentResult[]): readonly FindingWithEvidence[] {
  const withStatus = (status: Finding['status'], key: 'checks' | 'warnings' | 'accepted'): readonly Occurrence[] =>
    details.flatMap((detail) =>
      (detail[key] ?? [])
        .filter(({ verdict }) => verdict === 'fail')
        .flatMap(byCause)
        .map((check) => ({ detail, check, status })),
    );
  const byId = new Map<string, FindingWithEvidence['occurrences']>();
  const all = [withStatus('new', 'checks'), withStatus('warning', 'warnings'), withStatus('accepted', 'accepted')];
  for (const one of all.flat()) {
    const id = idOfCause(one.detail.id, one.check);
    const earlier = byId.get(id);
    byId.set(id, earlier === undefined ? [one] : [...earlier, one]);
  }
  const rank = ({ status, consequence }: Finding): number =>
    (status === 'accepted' ? consequences.length : 0) + consequences.indexOf(consequence);
  return [...byId].map(([id, found]) => findingFrom(id, found)).sort((one, other) => rank(one) - rank(other));
}

/** The case that repeats a finding. One case alone cannot repeat a failure that needs a used deployment. */
export const selectionOf = ({ detail, check, status }: Occurrence): RerunSelection =>
  status === 'new' && !detail.rerun?.repeatsInOneCase ? {} : firstCaseOf(findingsOf(check)[0]);

function findingFrom(id: string, occurrences: FindingWithEvidence['occurrences']): FindingWithEvidence {
  const [{ detail, check, status }] = occurrences;
  const [ofCase] = findingsOf(check);
  const [usual, title] = ofChecks.get(check.name) ?? ofCategories[check.category ?? 'other'];
  const cure = ofCase?.cure ?? check.advice;
  // A check that only warns gives notes, and any other check gives none.
  const consequence = ofCase?.consequence ?? (status === 'warning' ? 'minor' : usual);
  return {
    id,
    status,
    check: check.name,
    consequence,
    level: levelOf(consequence),
    title: ofCase?.title ?? `${title} in ${detail.id}`,
    summary: check.reason ?? 'no reason was given',
    experiments: [...new Set(occurrences.map((one) => one.detail.id))],
    places: [...(ofCase?.places ?? [])],
    ...(ofCase?.tests && { tests: [...ofCase.tests] }),
    ...(cure !== undefined && { cure }),
    ...(ofCase?.fix && { fix: ofCase.fix }),
    ...(ofCase?.notTried && { notTried: ofCase.notTried }),
    ...(ofCase?.excuse !== undefined && { excuse: ofCase.excuse }),
    ...(ofCase?.whyNew !== undefined && { whyNew: ofCase.whyNew }),
    ...(check.why !== undefined && { why: check.why }),
    again: ofCase && detail.rerun ? printRerun(detail.rerun, selectionOf(occurrences[0])) : detail.replay,
    occurrences,
  };
}
