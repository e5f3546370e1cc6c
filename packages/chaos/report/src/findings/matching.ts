import {
  type CaseFinding,
  type ChaosTestResults,
  entryOfFinding,
  type FindingWithEvidence,
  findingsOf,
  lackingDamage,
  type NameMatcher,
  nameMatcher,
  newDamageOf,
} from '@qflow/core';
import { findingsOfRun } from './wording.ts';

/** An entry of `accept`, or of the baseline file. */
export type AcceptEntry = NonNullable<NonNullable<ChaosTestResults['run']['audit']>['accept']>[number];

export const matcherFor = (entries: readonly AcceptEntry[], { endpoints = [] }: ChaosTestResults): NameMatcher =>
  nameMatcher(
    entries.flatMap(({ damage = [], endpoints: own = [] }) => [
      ...own,
      ...damage.flatMap(({ endpoint }) => endpoint ?? []),
    ]),
    endpoints.map(({ name }) => name),
  );

export interface Matched extends FindingWithEvidence, Required<Pick<CaseFinding, 'damage' | 'seenIn'>> {
  readonly entry: AcceptEntry | undefined;
  /** The entries have all its damage. */
  readonly isKnown: boolean;
  /** Its entry alone has. */
  readonly isLikeEntry: boolean;
}

/** The findings of a run, each with the damage of all its experiments and with the entry that stands for it. */
export function matchEntries(entries: readonly AcceptEntry[], result: ChaosTestResults) {
  const isSame = matcherFor(entries, result);
  const findings = findingsOfRun(result).map((finding): Matched => {
    const ofCases = finding.occurrences.flatMap(({ check }) => findingsOf(check));
    const found = {
      ...finding,
      damage: ofCases.flatMap(({ damage = [] }) => damage),
      seenIn: ofCases.flatMap(({ seenIn = [] }) => seenIn),
      onlyWarns: ofCases.some(({ onlyWarns }) => onlyWarns),
    };
    const entry = entryOfFinding(found, entries, isSame);
    const isAmong = (some: readonly AcceptEntry[]): boolean => newDamageOf(found, some, isSame).length === 0;
    return { ...found, entry, isKnown: isAmong(entries), isLikeEntry: entry !== undefined && isAmong([entry]) };
  });
  const ofRun = findings.flatMap(({ damage }) => damage);
  return {
    findings,
    /** Whether the run has shown all the damage of an entry, under whichever ids. */
    isStillThere: ({ damage }: AcceptEntry): boolean =>
      damage !== undefined && lackingDamage(damage, ofRun, (name, written) => isSame(written, name)).length === 0,
  };
}
