import {
  type CaseFinding,
  type ChaosTestResults,
  counted,
  type Finding,
  type FindingWithEvidence,
  type Frame,
  findingsIn,
  findingsOf,
  type Level,
  levels,
} from '@qflow/core';
import { detailsOf } from '../details.ts';
import { groupsOf } from './groups.ts';

/** From the checks, since `findings` has no evidence. */
export const findingsOfRun = (result: ChaosTestResults): readonly FindingWithEvidence[] =>
  findingsIn(detailsOf(result));

export const ofCaseIn = ({ occurrences }: FindingWithEvidence): CaseFinding | undefined =>
  findingsOf(occurrences[0].check)[0];

export const levelWords: Readonly<Record<Level, string>> = { 'wrong-data': 'Wrong data', error: 'Error', note: 'Note' };

/** Counts causes: `1 wrong data, 2 errors, 3 notes, 4 known`. */
export function levelCounts(findings: readonly FindingWithEvidence[]): string {
  const causes = groupsOf(findings).map(([first]) => (first.status === 'accepted' ? 'known' : first.level));
  const counts = [...levels, 'known'].flatMap((kind) => {
    const { length } = causes.filter((one) => one === kind);
    if (length === 0) return [];
    return kind === 'error' || kind === 'note' ? counted(length, kind) : `${length} ${kind.replace('-', ' ')}`;
  });
  return counts.join(', ') || 'no findings';
}

export const statusWords = { new: 'fail', warning: 'warning', accepted: 'accepted' } as const;

/** `22 new (2 causes), 1 warning, 3 accepted`. */
export const findingCounts = (findings: readonly FindingWithEvidence[]): string =>
  (['new', 'warning', 'accepted'] as const)
    .flatMap((status) => {
      const own = findings.filter((one) => one.status === status);
      if (own.length === 0) return [];
      const causes = groupsOf(own).length;
      const count = status === 'warning' ? counted(own.length, status) : `${own.length} ${status}`;
      return causes === own.length ? count : `${count} (${counted(causes, 'cause')})`;
    })
    .join(', ');

/** Only a finding of a case can have a tried fix. */
export const fixLabel = (finding: FindingWithEvidence): string =>
  finding.fix !== undefined ? 'Fix (tried)' : ofCaseIn(finding) ? 'Fix (not tried)' : 'Fix';

/** The advice, with the reason why it was not tried. */
export function fixText(finding: FindingWithEvidence): string | undefined {
  const { cure, notTried, status } = finding;
  const isSpared = status !== 'new' && ofCaseIn(finding) !== undefined && finding.fix === undefined;
  const why = notTried?.why ?? (isSpared ? 'Repairs are tried only on findings that fail the run.' : undefined);
  return cure && why ? `${cure} (${why})` : cure;
}

/** The advice for a format without labels. Only that of a case has one there. */
export const adviceText = (finding: FindingWithEvidence): string | undefined =>
  finding.cure && ofCaseIn(finding) ? `${fixLabel(finding)}: ${fixText(finding)}` : finding.cure;

/** `cards.js:12 in spend`. */
export const frameText = ({ function: name, file, line }: Frame): string =>
  [file && [file, line].filter(Boolean).join(':'), name].filter(Boolean).join(' in ');

/** The distinct places of a finding. */
export const placeTexts = ({ places }: Finding): readonly string[] => [...new Set(places.map(frameText))];

/** `3 cases of races/pay, races/refund`. */
export function extentOf({ occurrences, experiments }: FindingWithEvidence): string {
  const cases = occurrences.flatMap(({ check }) => findingsOf(check)).flatMap((one) => one.cases);
  if (cases.length === 0) return experiments.join(', ');
  const isOfEndpoints = occurrences.every(({ detail }) => detail.endpoints !== undefined);
  return counted(cases.length, 'case') + (isOfEndpoints ? '' : ` of ${experiments.join(', ')}`);
}
