import { type ChaosTestResults, type CodePlace, findingsOf } from '@qflow/core';
import { staleAcceptances } from '../../findings/acceptances.ts';
import { endpointsOfGroup, furtherBugsIn, type Group, groupsOf } from '../../findings/groups.ts';
import {
  extentOf,
  findingsOfRun,
  fixLabel,
  fixText,
  frameText,
  levelCounts,
  levelWords,
  placeTexts,
  statusWords,
} from '../../findings/wording.ts';
import { type Markup, markup } from '../../markup.ts';
import { storyOfCheck } from '../../story/story.ts';
import { trailOf } from '../../story/trail.ts';
import { capital, firstOf } from '../../story/wording.ts';
import type { HrefOf } from '../anchor.ts';
import { differences, sequence } from '../cases.ts';

const tones = { new: 'fail', warning: 'inconclusive', accepted: 'untested' } as const;
/** In a closed row. */
const MOST_ENDPOINTS = 4;

/** A row for each cause, which opens to its evidence. */
export function findings(result: ChaosTestResults, hrefOf: HrefOf): Markup {
  const all = findingsOfRun(result);
  const stale = staleAcceptances(result);
  if (all.length + stale.length === 0) return markup``;
  const groups = groupsOf(all);
  const worst =
    (['new', 'warning'] as const).find((wanted) => all.some(({ status }) => status === wanted)) ?? 'accepted';
  return markup`<section class="card findings ${tones[worst]}"><h2>Findings <small>${levelCounts(all)}</small></h2>
${groups.map((one) => row(one, hrefOf, one === groups[0] && (groups.length === 1 || one[0].level === 'wrong-data')))}${stale.map((line) => markup`<p>${capital(line)}.</p>\n`)}</section>`;
}

function row(group: Group, hrefOf: HrefOf, isOpen: boolean): Markup {
  const [finding] = group;
  const { id, status, level, title, summary, places, excuse, whyNew, why, again } = finding;
  const [{ detail, check }] = finding.occurrences;
  const [ofCase] = findingsOf(check);
  const { done, seen } = storyOfCheck(detail, check);
  const { requests, logs } = trailOf(check);
  const labelled = Object.entries({
    New: whyNew,
    Test: finding.tests?.join('; '),
    [fixLabel(finding)]: fixText(finding),
    Hint: excuse,
    Accepted: why,
  });
  const gist = ofCase === undefined ? `${seen} ${done}` : (placeTexts(finding)[0] ?? extentOf(finding));
  const reach = group.length === 1 ? '' : markup`<small>in ${firstOf(endpointsOfGroup(group), MOST_ENDPOINTS)}</small>`;
  const further = furtherBugsIn(group).map(
    ([one]) => markup`<b>${capital(one.title)}</b> <small>${placeTexts(one)[0] ?? ''}</small>`,
  );
  return markup`<details${isOpen && ofCase ? markup` open` : ''}><summary><span><span class="verdict ${tones[status]}">${levelWords[level]}</span> <span class="quiet">${statusWords[status]}</span></span>
<span><b>${capital(title)}</b> <small>${gist}</small>${reach}${further}</span></summary>
${ofCase === undefined ? '' : markup`<p>${check.name}: ${summary}</p>`}<div class="finding">
<div>${places.map(place)}${ofCase === undefined ? '' : differences(ofCase)}${labelled.map(([label, text]) => (text === undefined ? '' : markup`<p><b>${label}</b> ${text}</p>`))}
${requests.length + logs.length === 0 ? '' : markup`<pre>${[...requests, ...logs].join('\n')}</pre>`}
<p class="quiet">Finding <code>${id}</code>, in <a href="${hrefOf(detail)}">${extentOf(finding)}</a>. Again: <code>${again}</code></p></div>${ofCase === undefined ? '' : sequence(ofCase)}</div>${members(group, hrefOf)}</details>
`;
}

function members(group: Group, hrefOf: HrefOf): Markup {
  if (group.length === 1) return markup``;
  return markup`<p><b>In</b> <code>${endpointsOfGroup(group).join(', ')}</code></p>
<p><b>Findings</b> <code>${group.map(({ id }) => id).join(', ')}</code></p>
<details class="findings members"${furtherBugsIn(group).length > 0 ? markup` open` : ''}><summary>${group.length - 1} more with this cause</summary>
${group.slice(1).map((one) => row([one], hrefOf, false))}</details>`;
}

const place = ({ call, callers = [], source, remark, ...frame }: CodePlace): Markup =>
  markup`<details class="place"><summary><code>${frameText(frame)}</code> <span class="quiet">${remark ?? ''}</span>${source === undefined ? '' : markup`<pre>${source}</pre>`}</summary><pre>${[call ?? 'throws the error', ...callers.map((one) => `from ${frameText(one)}`)].join('\n')}</pre></details>`;
