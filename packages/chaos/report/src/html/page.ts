import { createHash } from 'node:crypto';
import { type ChaosTestResults, counted, type ExperimentResult } from '@qflow/core';
import { keyMetrics } from '../analysis/key-metrics.ts';
import { resilienceScore } from '../analysis/score.ts';
import { isOfEndpoints } from '../cases/overview.ts';
import { behaviorsSeen, detailsOf, headlinesIn, worstFirst } from '../details.ts';
import { headline } from '../headline.ts';
import { definitionsOf } from '../history/definitions.ts';
import { type RunRecord, recordOf } from '../history/record.ts';
import { trendOf } from '../history/trend.ts';
import { Markup, markup } from '../markup.ts';
import { patternsForHtml } from '../patterns/tables.ts';
import { tightestOf } from '../story/bounds.ts';
import { capital } from '../story/wording.ts';
import { anchorOf } from './anchor.ts';
import { auditRecord } from './audit.ts';
import { coverage } from './cases.ts';
import { dashboard } from './dashboard/dashboard.ts';
import { experiment } from './experiment.ts';
import { filter, filterStyle } from './filter.ts';
import { boundList } from './marks.ts';
import { style } from './style.ts';

/** Nothing is loaded and nothing is run: the one style is allowed by its digest. */
const policyOf = (style: string): string =>
  `default-src 'none'; style-src 'sha256-${createHash('sha256').update(style).digest('base64')}'; base-uri 'none'; form-action 'none'`;

export function page(result: ChaosTestResults, earlier: readonly RunRecord[]): string {
  const details = worstFirst(detailsOf(result));
  const isBrief = isOfEndpoints(result);
  const hasTimeline = details.some(({ cases, phases }) => cases === undefined && phases.length > 0);
  const definitions = definitionsOf(result);
  const styles = `${style}${filterStyle(detailsOf(result))}\n`;
  return markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policyOf(styles)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${headline(result)} - Qflow Chaos</title>
<style>${new Markup(styles)}</style>
</head>
<body>
<nav class="masthead"><b>Qflow Chaos</b><a href="#experiments">${isBrief ? 'Cases' : 'Experiments'}</a><a href="#audit">Audit record</a>${hasTimeline ? markup`<a href="#definitions">Definitions</a>` : ''}</nav>
<header>${dashboard(result, earlier)}</header>
<main>
${isBrief ? casesCard(details) : experimentsCard(result, earlier, hasTimeline)}
${patternsForHtml(result)}${isBrief ? '' : resilience(result)}
${auditRecord(result, earlier)}
</main>
${
  hasTimeline
    ? markup`<footer id="definitions" class="card"><h2>Definitions</h2>
<dl>${keyMetrics.map(({ name, title, definition = definitions[name] ?? '' }) => markup`<dt>${title}</dt><dd>${definition}</dd>\n`)}</dl>
</footer>`
    : ''
}
</body>
</html>
`.text;
}

function experimentsCard(result: ChaosTestResults, earlier: readonly RunRecord[], hasTimeline: boolean): Markup {
  const trends = trendOf([...earlier, recordOf(result)], detailsOf(result));
  const details = worstFirst(detailsOf(result));
  const headlines = headlinesIn(details);
  return markup`<section id="experiments" class="card ${hasTimeline ? `figures-${headlines.length}` : 'untimed'}"><h2>Experiments</h2>
${filter(details)}
<div class="row titles"><span>Verdict</span><span>Experiment</span>${hasTimeline ? markup`<span class="legend"><span>fault</span> <span>ok</span> <span>failed</span></span>` : ''}${headlines.map(({ title }) => markup`<span class="number">${title}</span>`)}<span>Result</span></div>
${details.map((detail) =>
  experiment(
    detail,
    trends.find(({ id }) => id === detail.id),
    (detail.verdict === 'fail' && detail.cases === undefined) || details.length === 1,
    { headlines, hasTimeline },
  ),
)}
</section>`;
}

/** In place of the experiments of tests and traffic, whose findings stand above. */
const casesCard = (details: readonly ExperimentResult[]): Markup =>
  markup`<section id="experiments" class="card"><h2>Cases</h2>${details.map((detail) => {
    const { verdict, reason } = detail.withoutFindings ?? detail;
    return markup`<article id="${anchorOf(detail)}">${verdict === 'pass' ? '' : markup`<p>${capital(reason)}</p>`}${coverage(detail)}</article>`;
  })}</section>`;

function resilience(result: ChaosTestResults): Markup {
  const { value, definition } = resilienceScore(result);
  if (value === null || tightestOf(detailsOf(result)).length + behaviorsSeen(result).length === 0) return markup``;
  return markup`<section class="card"><h2 title="${definition}">Resilience: ${value} of 100</h2>
${boundList(tightestOf(detailsOf(result)))}
<ul>${behaviorsSeen(result).map(({ behavior, mechanism, experiments }) => markup`<li>${behavior}${mechanism === '' ? '' : ` (${mechanism})`} <small title="${experiments.join(', ')}">${counted(experiments.length, 'experiment')}</small></li>\n`)}</ul></section>`;
}
