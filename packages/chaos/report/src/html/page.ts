import { createHash } from 'node:crypto';
import type { ChaosTestResults } from '@qflow/core';
import { behaviorsSeen, detailsOf, worstFirst } from '../details.ts';
import { headline } from '../headline.ts';
import { type RunRecord, recordOf } from '../history/record.ts';
import { trendOf } from '../history/trend.ts';
import { Markup, markup } from '../markup.ts';
import { duration, measured } from '../quantities.ts';
import { experiment } from './experiment.ts';
import { filter, filterStyle } from './filter.ts';
import { firstLook } from './first-look.ts';
import { style } from './style.ts';

/** Nothing is loaded and nothing is run: the one style is allowed by its digest. */
const policyOf = (style: string): string =>
  `default-src 'none'; style-src 'sha256-${createHash('sha256').update(style).digest('base64')}'; base-uri 'none'; form-action 'none'`;

export function page(result: ChaosTestResults, earlier: readonly RunRecord[]): string {
  const trends = trendOf([...earlier, recordOf(result)]);
  const details = worstFirst(detailsOf(result));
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
${firstLook(result)}
${filter(details)}
<main>
${details.map((detail) =>
  experiment(
    detail,
    trends.find(({ id }) => id === detail.id),
  ),
)}
</main>
<footer>
${resilientBehaviors(result)}
${about(result)}
</footer>
</body>
</html>
`.text;
}

function resilientBehaviors(result: ChaosTestResults): Markup {
  const all = behaviorsSeen(result);
  if (all.length === 0) return markup``;
  return markup`<h2>How it held</h2>
<ul>${all.map(({ behavior, mechanism, experiments }) => markup`<li><b>${behavior}</b>${mechanism === '' ? '' : ` (${mechanism})`} <span class="quiet">${experiments.join(', ')}</span></li>\n`)}</ul>`;
}

const about = ({
  run,
  version,
  exitCode,
  schemaVersion,
  summary,
}: ChaosTestResults): Markup => markup`<h2>About this run</h2>
<dl>
<dt>run</dt><dd>${run.id}, ${run.startedAt}</dd>
<dt>Qflow Chaos</dt><dd>${version}, result schema ${schemaVersion}</dd>
<dt>target</dt><dd>${run.target.name} ${run.target.version}${run.target.digest === null ? '' : `, digest ${run.target.digest}`}</dd>
<dt>host</dt><dd>${run.host.cores} cores, ${run.host.kernel}, load ${run.host.load}, longest wait for a core ${duration(run.host.starvedMs)}</dd>
<dt>seed</dt><dd>${run.seed}</dd>
${(['availability', 'mttr', 'mtbf'] as const).map((name) => (summary[name].value === null && summary[name].atLeast === undefined ? '' : markup`<dt>${name}</dt><dd>${measured(summary[name])} <span class="quiet">${summary[name].definition} ${summary[name].n} samples.</span></dd>\n`))}
<dt>settings</dt><dd><code>${JSON.stringify(run.settings)}</code></dd>
<dt>exit code</dt><dd>${exitCode}</dd>
</dl>`;
