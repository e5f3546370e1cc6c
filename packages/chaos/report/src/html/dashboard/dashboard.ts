import { type ChaosTestResults, type ChaosVerdict, counted, wasInjected } from '@qflow/core';
import { topologyOf } from '../../analysis/topology.ts';
import { isOfEndpoints, overviewOf, partialLineOf } from '../../cases/overview.ts';
import { detailsOf, verifiedFaults, worstFirst } from '../../details.ts';
import { headline } from '../../headline.ts';
import { type RunRecord, recordOf, sourceOf } from '../../history/record.ts';
import { type Markup, markup } from '../../markup.ts';
import { dateOf, duration } from '../../quantities.ts';
import { targetTitle } from '../../target-title.ts';
import { anchorOf } from '../anchor.ts';
import { signOf } from '../marks.ts';
import { endpointsCard } from './endpoints.ts';
import { findings } from './findings.ts';
import { grid } from './grid.ts';
import { notTested } from './not-tested.ts';
import { serviceMap } from './service-map.ts';
import { tiles } from './tiles.ts';

/**
 * The first screen of a run.
 * @param earlier the runs before it, the oldest first
 * @param reportUrl the page that has the run's experiments, if it is another one
 */
export function dashboard(result: ChaosTestResults, earlier: readonly RunRecord[], reportUrl = ''): Markup {
  const details = detailsOf(result);
  const hrefOf = (detail: { readonly id: string }): string => `${reportUrl}#${anchorOf(detail)}`;
  const cells = details.map((detail) => ({ ...detail, href: hrefOf(detail) }));
  const isBrief = isOfEndpoints(result);
  const worst = worstFirst(details)[0]?.verdict ?? 'not-runnable';
  const pictures = markup`<div class="pictures">${grid('Tested', cells)}${serviceMap(topologyOf(result), hrefOf)}</div>`;
  return markup`<div class="dashboard">
<div class="overview"><div><h1>${signOf(partialLineOf(result) ? 'inconclusive' : worst)} ${headline(result)}</h1>
<p class="quiet">${factsOf(result).join(' · ')}</p></div>
${isBrief ? '' : counts(details)}</div>
${findings(result, hrefOf)}${endpointsCard(result)}
${isBrief ? '' : pictures}
${notTested(result)}
${details.length > 0 && details.every(({ cases }) => cases !== undefined) ? '' : tiles(recordOf(result), earlier)}
</div>`;
}

function factsOf(result: ChaosTestResults): readonly string[] {
  const { target, environment, audit, durationMs, startedAt } = result.run;
  const faults = detailsOf(result).flatMap(verifiedFaults).length;
  const cases = detailsOf(result).flatMap((detail) => detail.cases?.filter(wasInjected) ?? []).length;
  return [
    targetTitle(target, sourceOf(result.run)),
    isOfEndpoints(result)
      ? overviewOf(result).reach
      : audit?.production === true
        ? `${environment}, production`
        : environment,
    ...(faults === 0 && cases > 0 ? [] : [counted(faults, 'verified fault')]),
    ...(cases === 0 ? [] : [counted(cases, 'case')]),
    duration(durationMs),
    dateOf(startedAt),
  ];
}

const countedAs: readonly (readonly [ChaosVerdict, string])[] = [
  ['pass', 'passed'],
  ['fail', 'failed'],
  ['inconclusive', 'inconclusive'],
  ['aborted', 'aborted'],
  ['not-runnable', 'not runnable'],
];

const counts = (details: readonly { readonly verdict: ChaosVerdict }[]): Markup =>
  markup`<ul class="counts">${countedAs.map(([verdict, word]) => {
    const count = details.filter((detail) => detail.verdict === verdict).length;
    return count === 0 ? '' : markup`<li class="${verdict}"><b>${count}</b> ${word}</li>`;
  })}</ul>`;
