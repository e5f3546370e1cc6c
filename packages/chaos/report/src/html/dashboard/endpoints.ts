import type { ChaosTestResults, EndpointResult } from '@qflow/core';
import { endpointCounts, endpointWord } from '../../cases/endpoints.ts';
import { type Markup, markup } from '../../markup.ts';

const tones = { passed: 'pass', failed: 'fail', untested: 'inconclusive', skipped: 'untested' } as const;
/** The others are one click away. */
const MOST_SHOWN = 15;

const cause = ({ why = '', fix = '' }: EndpointResult): Markup =>
  markup`<td>${why}<div class="quiet">${fix}</div></td>`;

const row = (one: EndpointResult, hasCauses: boolean): Markup =>
  markup`<tr><td><code>${one.name}</code></td><td><span class="verdict ${tones[one.outcome]}">${endpointWord(one)}</span></td><td>${one.requests}</td><td>${one.cases}</td>${hasCauses ? cause(one) : ''}</tr>\n`;

function table(rows: readonly EndpointResult[]): Markup {
  const hasCauses = rows.some(({ why }) => why !== undefined);
  return markup`<div class="scrolls"><table class="coverage"><tr><th>endpoint</th><th>outcome</th><th>requests</th><th>cases</th>${hasCauses ? markup`<th>cause and fix</th>` : ''}</tr>
${rows.map((one) => row(one, hasCauses))}</table></div>`;
}

/** Each write endpoint of the traffic with its outcome. */
export function endpointsCard({ endpoints }: ChaosTestResults): Markup {
  if (endpoints === undefined) return markup``;
  const others = endpoints.slice(MOST_SHOWN);
  return markup`<section class="card"><h2>${endpointCounts(endpoints)}</h2>
${table(endpoints.slice(0, MOST_SHOWN))}${others.length === 0 ? '' : markup`<details><summary>${others.length} more</summary>${table(others)}</details>`}</section>`;
}
