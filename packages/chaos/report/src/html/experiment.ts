import type { CheckResult, ExperimentResult, FaultRecord } from '@qflow/core';
import { recommendationsOf } from '../analysis/recommendations.ts';
import { attemptLines, withAttempt } from '../attempts.ts';
import { hasBroken, type headlinesIn, outcomeOf } from '../details.ts';
import { distributionsOf } from '../distributions.ts';
import type { ExperimentTrend } from '../history/trend.ts';
import { type Markup, markup } from '../markup.ts';
import { duration, interval, measured } from '../quantities.ts';
import { type Remark, remarksOf } from '../remarks.ts';
import { responsesOf } from '../responses.ts';
import { boundsOf } from '../story/bounds.ts';
import type { Breach } from '../story/breach.ts';
import { seenIn, storyOf } from '../story/story.ts';
import { trailOf } from '../story/trail.ts';
import { capital, readable } from '../story/wording.ts';
import { anchorOf } from './anchor.ts';
import { coverage } from './cases.ts';
import { chain } from './chain.ts';
import { filterClasses } from './filter.ts';
import { boundList, remarkBadge, signOf, verdictOf, worseText } from './marks.ts';
import { seriesParts } from './parts.ts';
import { proof } from './proof.ts';
import { smallTimeline } from './small-timeline.ts';
import { timeline } from './timeline.ts';

const runsShown = 12;

/** The columns that any experiment of the run fills. */
interface Columns {
  readonly headlines: ReturnType<typeof headlinesIn>;
  readonly hasTimeline: boolean;
}

/** A row of the table, which opens to everything known of the experiment. */
export function experiment(
  detail: ExperimentResult,
  trend: ExperimentTrend | undefined,
  isOpen: boolean,
  { headlines, hasTimeline }: Columns,
): Markup {
  const { verdict } = detail;
  const { breaches, ...story } = storyOf(detail);
  const figures = headlines.map(
    ({ metric, title }) => markup`<span class="number" title="${title}">${measured(detail.metrics[metric])}</span>`,
  );

  return markup`
<article id="${anchorOf(detail)}" class="${filterClasses(detail)}"><details${isOpen ? markup` open` : ''}>
<summary class="row">${verdictOf(verdict)}<h2>${detail.id}</h2>${hasTimeline ? smallTimeline(detail) : ''}${figures}<span class="gist">${hasBroken(detail) ? withAttempt(detail, story.seen) : readable(outcomeOf(detail))}${lastRuns(trend)}</span></summary>
<div class="detail">
<p><b>${detail.question}</b> <span class="quiet">Expected: ${detail.expectation}</span></p>
${hasBroken(detail) ? told(story) : verdict === 'pass' ? '' : markup`<p>${story.seen}</p>`}
${attemptLines(detail).map((line) => markup`<p class="quiet">${capital(readable(line))}</p>\n`)}${boundList(boundsOf(detail))}
${breaches.map((breach, at) => breachFound(breach, at, detail))}
${detail.cases ? '' : advice(detail)}${remarksOf(detail).map((remark) => remarked(remark, detail))}
${chain(detail)}${detail.cases ? coverage(detail) : timeline(detail)}${responses(detail)}
${seriesParts(detail)}
${checks(detail.checks)}
${leftOut(detail)}
${distributions(detail)}
${residue(detail)}
${faults(detail.faults)}
${metrics(detail)}
${runData(detail)}
</div></details></article>`;
}

/** How it went in the runs before, the newest last. Nothing where it is the first one. */
function lastRuns(trend: ExperimentTrend | undefined): Markup {
  if (trend === undefined || trend.verdicts.length < 2) return markup``;
  const last = trend.verdicts.slice(-runsShown);
  const { worse, flaky } = trend;
  const found = [
    ...worse.map(worseText),
    ...(flaky === null ? [] : [`flaky: failed ${flaky.failed} of ${flaky.runs} runs of this build`]),
  ];
  return markup` <small class="runs" title="${last.map(({ run, verdict }) => `${run}: ${verdict}`).join('\n')}">last runs ${last.map(({ verdict }) => signOf(verdict))}${found.length === 0 ? '' : markup` <b>${found.join('; ')}</b>`}</small>`;
}

const told = ({ done, seen, after }: Omit<ReturnType<typeof storyOf>, 'breaches'>): Markup => markup`<ol class="story">
<li><b>Done</b> ${done}</li>
<li><b>Seen</b> ${seen}</li>
${after === '' ? '' : markup`<li><b>After</b> ${after}</li>`}
</ol>`;

/** The first one is what the story tells of already. */
const breachFound = (breach: Breach, at: number, detail: ExperimentResult): Markup => {
  const { check, steps } = breach;
  return markup`<section class="breach"><h3>${check.name} <small>${check.meaning ?? ''}</small></h3>
${at === 0 ? '' : markup`<p>${seenIn(breach, detail)}</p>`}
${trail(check)}${proof(steps, detail.faults)}
${raw(check)}</section>`;
};

const remarked = (remark: Remark, detail: ExperimentResult): Markup => {
  const { check, text } = remark;
  return markup`<section class="breach"><h3>${remarkBadge(remark)} ${check.name} <small>${check.meaning ?? ''}</small></h3>
<p>${text}</p>
${trail(check)}${check.advice === undefined || detail.cases ? '' : markup`<p class="quiet">${check.advice}</p>`}
${raw(check)}</section>`;
};

function trail(check: CheckResult): Markup {
  const { requests, logs } = trailOf(check);
  return markup`${[requests, logs].map((lines) => (lines.length === 0 ? '' : markup`<pre>${lines.join('\n')}</pre>`))}`;
}

function advice(detail: ExperimentResult): Markup {
  const all = recommendationsOf(detail);
  if (all.length === 0) return markup``;
  return markup`<h3>What to do</h3>
<ul>${all.map(({ what, because }) => markup`<li>${what} <small>${because}</small></li>\n`)}</ul>`;
}

const jsonOf = (value: unknown): string => JSON.stringify(value) ?? '';

const raw = ({ reason, evidence }: CheckResult): Markup =>
  evidence.length === 0
    ? markup``
    : markup`<details><summary>raw lines (${evidence.length})</summary>${reason === undefined ? '' : markup`<p>${reason}</p>`}<pre>${evidence.map(jsonOf).join('\n')}</pre></details>`;

/** Those that failed stand above, with what proves it. */
function checks(all: readonly CheckResult[]): Markup {
  const others = all.filter(({ verdict }) => verdict !== 'fail');
  if (others.length === 0) return markup``;
  return markup`<h3>${others.length === all.length ? 'Checks' : 'Other checks'}</h3>
<ul class="checks">
${others.map((check) => markup`<li>${verdictOf(check.verdict)} <b>${check.name}</b> <small>${check.meaning ?? ''}</small>${check.reason === undefined ? '' : markup` <span>${capital(readable(check.reason))}</span>`}</li>\n`)}</ul>`;
}

function responses(detail: ExperimentResult): Markup {
  const all = responsesOf(detail);
  if (all.length === 0) return markup``;
  return markup`<h3>Responses under faults</h3>
<ul>${all.map(({ fault, text }) => markup`<li>${fault}: <b>${text}</b></li>\n`)}</ul>`;
}

const leftOut = ({ leftOut: parts = [] }: ExperimentResult): Markup =>
  parts.length === 0
    ? markup``
    : markup`<h3>Left out</h3>
<ul>${parts.map(({ what, why }) => markup`<li>${what}: ${why}</li>\n`)}</ul>`;

function distributions(detail: ExperimentResult): Markup {
  const all = distributionsOf(detail);
  if (all.length === 0) return markup``;
  return markup`<h3>Measured times</h3>
<ul>${all.map(({ kind, text }) => markup`<li>${kind}: ${text}</li>\n`)}</ul>`;
}

const residue = (detail: ExperimentResult): Markup =>
  detail.residue.length === 0
    ? markup``
    : markup`<h3>Left behind</h3>
<ul>${detail.residue.map((finding) => markup`<li>${finding.kind}: ${finding.what}. ${finding.remedy}</li>\n`)}</ul>`;

const faults = (all: readonly FaultRecord[]): Markup =>
  all.length === 0
    ? markup``
    : markup`<details><summary>Faults (${all.length})</summary><ul class="faults">
${all.map((fault) => markup`<li><b>${fault.description}</b> ${fault.nodes.length === 0 ? '' : `(${fault.nodes.join(' ')}) `}${fault.injectedAtMs === null ? `not injected: ${fault.reason ?? 'no reason given'}` : markup`from ${duration(fault.injectedAtMs)} to ${fault.healedAtMs === null ? 'the end' : duration(fault.healedAtMs)}. Injection ${proofOf(fault.proof)}. Removal ${proofOf(fault.healed)}.`}<pre>${jsonOf({ asked: fault.asked, effective: fault.effective, proof: fault.proof, healed: fault.healed })}</pre></li>\n`)}</ul></details>`;

const proofOf = ({ proved, reason }: FaultRecord['proof']): string =>
  proved ? 'verified' : `not verified: ${reason ?? 'no reason given'}`;

function metrics({ metrics: all }: ExperimentResult): Markup {
  const entries = Object.entries(all);
  const known = entries.filter(([, { value, atLeast }]) => value !== null || atLeast !== undefined);
  const unknown = entries.filter((entry) => !known.includes(entry));
  if (entries.length === 0) return markup``;
  return markup`<details><summary>Metrics (${known.length})</summary><dl class="metrics">
${known.map(([name, metric]) => markup`<dt>${name} <b>${measured(metric)}</b></dt><dd>${metric.definition} ${metric.n} samples${metric.interval === null ? '' : `, 95 % within ${interval(metric)}`}. ${metric.reason ?? ''}</dd>\n`)}</dl>
${unknown.length === 0 ? '' : markup`<p class="quiet">Not measured: ${unknown.map(([name, { reason }]) => `${name} (${reason ?? 'no reason given'})`).join(', ')}.</p>`}</details>`;
}

const runData = (detail: ExperimentResult): Markup => markup`<p>Again: <code>${detail.replay}</code></p>
<details><summary>Run</summary><dl>
<dt>started</dt><dd>${detail.startedAt}, took ${duration(detail.durationMs)}</dd>
<dt>cluster</dt><dd>${detail.clusterSize} nodes</dd>
<dt>seed</dt><dd>${detail.seed}</dd>
<dt>fingerprint</dt><dd>${detail.fingerprint ?? 'none: only simulated runs have one'}</dd>
<dt>settings</dt><dd><code>${jsonOf(detail.settings)}</code></dd>
${Object.entries(detail.artefacts).map(([name, path]) => markup`<dt>${name}</dt><dd><code>${path}</code></dd>\n`)}
</dl></details>`;
