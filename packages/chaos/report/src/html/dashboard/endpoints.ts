import type { ChaosTestResults, EndpointResult, PathResult } from '@qflow/core';
import { endpointCounts, endpointsOfRun, endpointWord, isToldByPath, whyOf } from '../../cases/endpoints.ts';
import { earlierCoverageOf } from '../../history/tested-paths.ts';
import { type Markup, markup } from '../../markup.ts';

const tones = {
  passed: 'pass',
  partial: 'inconclusive',
  failed: 'fail',
  untested: 'inconclusive',
  skipped: 'untested',
} as const;
/** The others are one click away. */
const MOST_SHOWN = 15;

const cause = (one: Pick<EndpointResult, 'why' | 'fix' | 'missing'>): Markup =>
  markup`<td>${whyOf(one) ?? ''}<div class="quiet">${one.fix ?? ''}</div></td>`;

const outcome = (one: EndpointResult | PathResult): Markup =>
  markup`<td><span class="verdict ${one.isKnown ? 'untested' : tones[one.outcome]}">${endpointWord(one)}</span></td><td>${one.requests}</td><td>${one.cases}</td>`;

const pathRow = (path: PathResult, hasCauses: boolean): Markup =>
  markup`<tr class="path"><td><code>path ${path.id}</code> <span class="quiet">${path.effect}</span></td>${outcome(path)}${hasCauses ? cause(path) : ''}</tr>\n`;

function row(one: EndpointResult, hasCauses: boolean): Markup {
  const { name, paths = [] } = one;
  // The row of an only path would repeat that of its endpoint.
  const only = paths.length === 1 && endpointWord(paths[0]!) === endpointWord(one) ? paths[0] : undefined;
  const effect = only === undefined ? '' : markup`<div class="quiet"><code>path ${only.id}</code> ${only.effect}</div>`;
  return markup`<tr><td><code>${name}</code>${effect}</td>${outcome(one)}${hasCauses ? cause(!only && isToldByPath(one) ? {} : one) : ''}</tr>
${only === undefined ? paths.map((path) => pathRow(path, hasCauses)) : ''}`;
}

function table(rows: readonly EndpointResult[]): Markup {
  const hasCauses = rows.flatMap((one) => [one, ...(one.paths ?? [])]).some((one) => whyOf(one) !== undefined);
  return markup`<div class="scrolls"><table class="coverage"><tr><th>endpoint</th><th>outcome</th><th>requests</th><th>cases</th>${hasCauses ? markup`<th>cause and fix</th>` : ''}</tr>
${rows.map((one) => row(one, hasCauses))}</table></div>`;
}

/** Each write endpoint of the traffic with its outcome, and its paths below it. */
export function endpointsCard(result: ChaosTestResults): Markup {
  if (result.endpoints === undefined) return markup``;
  const endpoints = endpointsOfRun(result);
  const others = endpoints.slice(MOST_SHOWN);
  return markup`<section class="card"><h2>${endpointCounts(endpoints)}</h2>
${earlierCoverageOf(result).map((sentence) => markup`<p>${sentence}</p>`)}${table(endpoints.slice(0, MOST_SHOWN))}${others.length === 0 ? '' : markup`<details><summary>${others.length} more</summary>${table(others)}</details>`}</section>`;
}
