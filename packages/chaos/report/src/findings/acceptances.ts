import {
  type ChaosTestResults,
  type ExperimentResult,
  endpointMatcher,
  endpointsOf,
  findingsOf,
  hasVerdict,
  isInScope,
  matchFindings,
  namesBehind,
  type Pairing,
  unitsOf,
} from '@qflow/core';
import { fullyTested } from '../cases/endpoints.ts';
import { detailsOf } from '../details.ts';
import { findingsOfRun } from './wording.ts';

/** An entry of `accept`, or of the baseline file. */
export type AcceptEntry = NonNullable<NonNullable<ChaosTestResults['run']['audit']>['accept']>[number];

const endpointNamesOf = ({ endpoints = [] }: ChaosTestResults): readonly string[] => endpoints.map(({ name }) => name);

/** The findings of a run, each with the damage of all its experiments and with the entry that stands for it. */
export function matchEntries(entries: readonly AcceptEntry[], result: ChaosTestResults) {
  const findings = findingsOfRun(result).map((finding) => {
    const ofCases = finding.occurrences.flatMap(({ check }) => findingsOf(check));
    return {
      ...finding,
      damage: ofCases.flatMap(({ damage = [] }) => damage),
      seenIn: ofCases.flatMap(({ seenIn = [] }) => seenIn),
      onlyWarns: ofCases.some(({ onlyWarns }) => onlyWarns),
    };
  });
  return matchFindings(findings, entries, endpointNamesOf(result));
}

/** An entry, and its use in one run. */
export interface Acceptance extends AcceptEntry {
  readonly status: 'matched' | 'matched nothing' | 'fixed' | 'expired' | 'not tested';
  /** The experiments that had the failure, or else those in which the check gave a verdict. */
  readonly experiments: string[];
  /** The ids of the findings that it has accepted. */
  readonly hides: readonly string[];
}

/** The experiments of an entry in which this run could have missed its finding. */
export function untestedOf(entry: AcceptEntry, result: ChaosTestResults): readonly string[] {
  const { check, experiments = [], endpoints, seenIn } = entry;
  const isSame = endpointMatcher([entry], endpointNamesOf(result));
  const isTested = (detail: ExperimentResult): boolean =>
    (detail.withoutFindings ?? detail).verdict === 'pass' &&
    detail.isPartial !== true &&
    result.run.settings.failureRate !== 0 &&
    !detail.checks.some(({ name, verdict }) => name === check && verdict === 'inconclusive') &&
    !detail.leftOut?.some((part) => (part.check ?? part.what) === check) &&
    // A failure that did not repeat may be this one.
    (detail.endpoints !== undefined ||
      ![...(detail.warnings ?? []), ...(detail.accepted ?? [])].some(({ name }) => name === 'same-outcome'));
  return experiments.filter((name) => {
    const parts = detailsOf(result).filter(({ id }) => namesBehind(id).includes(name));
    if (parts.every((part) => part.endpoints === undefined))
      return !parts.some((part) => isTested(part) && !part.leftOut?.some(({ entries }) => entries));
    const tested = parts.filter(isTested).flatMap((part) => {
      const whole = fullyTested(part);
      return (part.endpoints ?? []).flatMap(unitsOf).filter((one) => whole.includes(one.name) && hasVerdict(one));
    });
    const hasRun = (endpoint: string, path?: string, partner?: string, partnerPath?: string): boolean =>
      tested.some(
        ({ name: own, id, partners = [] }) =>
          isSame(endpoint, own) &&
          path === id &&
          (partner === undefined || partners.some((one) => isSame(partner, one.endpoint) && partnerPath === one.path)),
      );
    // The paths of an outdated entry may have other ids now.
    if (seenIn !== undefined && !entry.isOutdated)
      return !seenIn.every(
        ({ endpoint, path, partner, partnerPath }) =>
          hasRun(endpoint, path, partner, partnerPath) ||
          (partner !== undefined && hasRun(partner, partnerPath, endpoint, path)),
      );
    const needed = endpoints ?? endpointsOf(parts).flatMap((one) => (one.requests > 0 ? one.name : []));
    return tested.length === 0 || !needed.every((one) => tested.some(({ name: own }) => isSame(one, own)));
  });
}

export function acceptancesOf(result: ChaosTestResults): readonly Acceptance[] {
  const entries = result.run.audit?.accept ?? [];
  const { findings, isStillThere } = matchEntries(entries, result);
  return entries.map((entry): Acceptance => {
    const { finding, check, experiments = [] } = entry;
    const covers = (detail: ExperimentResult): boolean => entry.in === undefined || isInScope(detail.id, entry.in);
    const matches = findings
      .filter((one) => (finding === undefined ? one.check === check : one.entry === entry || one.id === finding))
      .flatMap(({ id, occurrences }) =>
        occurrences.filter(({ detail }) => covers(detail)).map(({ detail }) => ({ id, name: detail.id })),
      );
    const judged = detailsOf(result)
      .filter(
        (detail) =>
          covers(detail) && detail.checks.some(({ name, verdict }) => name === check && verdict !== 'inconclusive'),
      )
      .map(({ id }) => id);
    const unused = { ...entry, experiments: finding === undefined ? judged : experiments, hides: [] };
    if (matches.length === 0 && isStillThere(entry))
      return { ...unused, status: entry.isExpired ? 'expired' : 'matched' };
    if (matches.length === 0 && experiments.length > 0 && untestedOf(entry, result).length === 0)
      return { ...unused, status: entry.isOutdated ? 'matched nothing' : 'fixed' };
    if (entry.isExpired) return { ...unused, status: 'expired' };
    if (matches.length === 0)
      return { ...unused, status: finding === undefined && judged.length > 0 ? 'matched nothing' : 'not tested' };
    const distinct = (key: 'id' | 'name'): string[] => [...new Set(matches.map((one) => one[key]))];
    return { ...entry, status: 'matched', experiments: distinct('name'), hides: distinct('id') };
  });
}

const hasLostPath = ({ endpoint, path }: Pairing, { endpoints = [] }: ChaosTestResults): boolean =>
  endpoints.some(
    ({ name, paths }) => name === endpoint && paths?.some(hasVerdict) && paths.every(({ id }) => id !== path),
  );

/** A sentence for each entry that has expired, or whose failure the run has looked for and not found. */
export const staleAcceptances = (result: ChaosTestResults): readonly string[] =>
  acceptancesOf(result).flatMap(
    ({ check, finding = check, why, title = why, file = 'accept', until, status, experiments, seenIn = [] }) => {
      const entry = `the entry of ${file} for ${finding} (${title})`;
      if (status === 'expired') return `${entry} expired on ${until}, and accepts nothing`;
      if (status === 'fixed') return `${entry} is fixed`;
      if (status === 'not tested' && seenIn.some((one) => hasLostPath(one, result)))
        return `${entry} stays, since no request takes its path any more; remove it if a fix has changed that path`;
      return status === 'matched nothing' ? `${entry} matched nothing in ${experiments.join(', ')}` : [];
    },
  );
