import {
  type ChaosTestResults,
  ENDPOINTS_TESTED,
  type ExperimentResult,
  hasVerdict,
  mayStayUntested,
} from '@qflow/core';
import { detailsOf } from '@qflow/report';
import { type Document, isSeq, type YAMLMap, type YAMLSeq } from 'yaml';
import { standsFor } from '../secrets/masked-name.ts';
import type { Baseline } from './read.ts';

export const knowsUntested = (baseline: Baseline | undefined, endpoint: string): boolean =>
  baseline !== undefined && (baseline.isUpdated || baseline.untested.some((entry) => standsFor(entry, endpoint)));

/** Adds the untested endpoints of a run to a baseline file, and removes those that it has tested. */
export function updateUntested(document: Document, result: ChaosTestResults): void {
  if (result.endpoints === undefined) return;
  const given = document.get('untested');
  const list = (isSeq(given) ? given : document.createNode([])) as YAMLSeq<YAMLMap>;
  const nodes = new Map(list.items.map((node) => [String(node.get('endpoint')), node]));
  const isWhole = !detailsOf(result).some(({ endpoints, isPartial }) => endpoints && isPartial);
  for (const one of result.endpoints) if (isWhole && hasVerdict(one) && one.cases > 0) nodes.delete(one.name);
  for (const { name, outcome, cause } of detailsOf(result).flatMap(({ endpoints = [] }) => endpoints)) {
    if (outcome !== 'untested' || !mayStayUntested({ cause })) continue;
    if (!nodes.has(name)) nodes.set(name, document.createNode({ endpoint: name }));
    nodes.get(name)!.set('cause', cause);
  }
  list.flow = false;
  list.items = [...nodes.keys()].sort().map((name) => nodes.get(name)!);
  if (nodes.size === 0) document.delete('untested');
  else document.set('untested', list);
}

/** The result of a shard under a baseline file that only the merge has. */
export function withKnownUntested(detail: ExperimentResult, baseline: Baseline | undefined): ExperimentResult {
  const open = detail.endpoints?.filter(({ outcome, isKnown }) => outcome === 'untested' && !isKnown) ?? [];
  const check = detail.checks.find(({ name }) => name === ENDPOINTS_TESTED);
  if (
    check === undefined ||
    open.length === 0 ||
    !open.every((one) => mayStayUntested(one) && knowsUntested(baseline, one.name))
  )
    return detail;
  // The check comes last, so it gives the reason only where nothing else is open.
  const revised = ({ verdict, reason }: Pick<ExperimentResult, 'verdict' | 'reason'>) =>
    reason === `${check.name}: ${check.reason}`
      ? ({ verdict: 'pass', reason: 'the baseline file names each untested endpoint' } as const)
      : { verdict, reason };
  return {
    ...detail,
    ...revised(detail),
    ...(detail.withoutFindings && { withoutFindings: revised(detail.withoutFindings) }),
    checks: detail.checks.map((one) => (one === check ? { name: one.name, verdict: 'pass', evidence: [] } : one)),
    endpoints: detail.endpoints?.map((one) => (open.includes(one) ? { ...one, isKnown: true } : one)),
  };
}
