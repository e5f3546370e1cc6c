import { type ChaosTestResults, counted, type ExperimentResult } from '@qflow/core';
import { type Assessment, type Objective, objectivesOf } from '../analysis/objectives.ts';
import { type Gap, untestedIn } from '../analysis/untested.ts';
import { caseCounts } from '../cases/coverage.ts';
import { isOfEndpoints } from '../cases/overview.ts';
import { detailsOf } from '../details.ts';
import { acceptancesOf } from '../findings/acceptances.ts';
import { endpointsOfGroup, groupsOf } from '../findings/groups.ts';
import { findingsOfRun } from '../findings/wording.ts';
import { headline } from '../headline.ts';
import type { RunRecord } from '../history/record.ts';
import { type Markup, markup } from '../markup.ts';
import { dateOf, duration } from '../quantities.ts';
import { harmIn } from '../story/harm.ts';
import { verdictOf } from './marks.ts';

/** The record of a run for an auditor. It is complete on paper, without the rest of the page. */
export const auditRecord = (result: ChaosTestResults, earlier: readonly RunRecord[]): Markup =>
  markup`<section id="audit" class="card"><h2>Audit record <a href="#audit">Click here, then print, for this record alone</a></h2>
${identity(result)}
${isOfEndpoints(result) ? accepted(result) : ofExperiments(result, earlier)}
<p class="signature"><span>Reviewed by</span><span>Date</span><span>Signature</span></p>
</section>`;

function ofExperiments(result: ChaosTestResults, earlier: readonly RunRecord[]): Markup {
  const objectives = objectivesOf(result).filter(
    ({ limitMs, byExperiment }) => limitMs !== undefined || byExperiment.size > 0,
  );
  const { never, notNow } = untestedIn(result, earlier);
  const started = detailsOf(result).filter(({ phases }) => phases.length > 0);
  const scope = result.run.audit === undefined ? 'Experiments of this run' : 'Experiments known for this target';
  return markup`${
    objectives.length === 0
      ? ''
      : markup`<h3>Objectives</h3>
${table(['Measure', 'Objective', 'Worst measured', 'Experiments', 'Result'], objectives.map(objectiveRow))}
<p><small>Recovery time is the longest outage that clients saw, including the time under the fault. Data loss is the longest time from the first to the last acknowledged write that one fault lost.</small></p>`
  }
<h3>Experiments run</h3>
${table(
  ['Experiment', 'Started (UTC)', 'Verified faults', ...objectives.map(({ title }) => title), 'Verdict'],
  started.map((detail) => experimentRow(detail, objectives)),
)}
${accepted(result)}${warnings(result)}<h3>Never tested</h3>
<p><small>${scope} that have no pass or failure in this run${earlier.length === 0 ? '' : `, or in the ${counted(earlier.length, 'earlier run')} read from its results folder`}. Failures that no experiment covers are not listed.</small></p>
${gaps(never)}
<h3>Further gaps of this run</h3>
${gaps(notNow)}`;
}

function identity(result: ChaosTestResults): Markup {
  const { id, audit, target, host, environment, startedAt, durationMs, seed, settings } = result.run;
  const build = [audit?.build ?? [], target.digest === null ? [] : `digest ${target.digest}`].flat().join(', ');
  const badSeconds = detailsOf(result).reduce((sum, { metrics }) => sum + (metrics.badSeconds?.value ?? 0), 0);
  const facts = {
    Run: id,
    Outcome: `${headline(result)}; exit code ${result.exitCode}`,
    'Run by': audit === undefined ? 'not recorded' : `${audit.actor} on ${audit.machine}`,
    When: `${dateOf(startedAt)}, for ${duration(durationMs)}`,
    System: `${target.name}, version ${target.version}`,
    Build: build || 'not recorded',
    Environment: `${environment}${audit?.production === true ? `, with production guards; ${counted(badSeconds, 'bad second')}` : ''}`,
    Tool: `Qflow Chaos ${result.version}, seed ${seed}`,
    Machine: `${host.cores} cores, ${host.kernel}, load ${host.load}, longest wait for a core ${duration(host.starvedMs)}`,
    Settings: Object.entries(settings)
      .map(([name, value]) => `${name} ${JSON.stringify(value)}`)
      .join(', '),
  };
  return markup`<dl>${Object.entries(facts).map(([term, fact]) => markup`<dt>${term}</dt><dd>${fact}</dd>\n`)}</dl>`;
}

type Row = readonly (Markup | string | number)[];

const table = (titles: readonly string[], rows: readonly Row[]): Markup =>
  rows.length === 0
    ? markup`<p>None.</p>`
    : markup`<div class="scrolls"><table><thead><tr>${titles.map((title) => markup`<th>${title}</th>`)}</tr></thead><tbody>
${rows.map((row) => markup`<tr>${row.map((cell) => markup`<td>${cell}</td>`)}</tr>\n`)}</tbody></table></div>`;

const tones = { met: 'pass', missed: 'fail', 'not shown': 'inconclusive', 'no objective': 'untested' } as const;

const badge = ({ status }: Assessment): Markup => markup`<span class="verdict ${tones[status]}">${status}</span>`;

const objectiveRow = (objective: Objective): Row => [
  objective.title,
  `${objective.name} ${objective.limitMs === undefined ? 'not set' : duration(objective.limitMs)}`,
  objective.text,
  objective.byExperiment.size,
  badge(objective),
];

const experimentRow = (detail: ExperimentResult, objectives: readonly Objective[]): Row => [
  detail.id,
  detail.startedAt.slice(11, 19),
  detail.cases === undefined ? harmIn(detail).join('; ') || 'none' : caseCounts(detail.cases),
  ...objectives.map(({ byExperiment }) => {
    const found = byExperiment.get(detail.id);
    if (found === undefined) return markup`<span class="quiet">not measured</span>`;
    return found.status === 'missed' || found.status === 'not shown'
      ? markup`${found.text} ${badge(found)}`
      : found.text;
  }),
  verdictOf(detail.verdict),
];

function accepted(result: ChaosTestResults): Markup {
  const rows = acceptancesOf(result).map(({ check, finding, why, in: scope, until, status, experiments, hides }) => [
    finding ?? check,
    why,
    scope?.join(', ') ?? 'all experiments',
    until ?? 'no date',
    status === 'not tested'
      ? 'not tested in this run'
      : `${status}${status === 'expired' ? '' : ` in ${experiments.join(', ')}`}${finding === undefined && hides.length > 0 ? `: ${hides.join(', ')}` : ''}`,
  ]);
  return rows.length === 0
    ? markup``
    : markup`<h3>Accepted failures</h3>\n${table(['Check or finding', 'Why', 'Scope', 'Until', 'Result'], rows)}\n`;
}

function warnings(result: ChaosTestResults): Markup {
  const rows = groupsOf(findingsOfRun(result).filter(({ status }) => status === 'warning')).map((group) => {
    const [{ check, summary }] = group;
    const reach = group.length === 1 ? '' : ` (${group.length} findings, in ${endpointsOfGroup(group).join(', ')})`;
    return [`${check}: ${summary}${reach}`, [...new Set(group.flatMap(({ experiments }) => experiments))].join(', ')];
  });
  return rows.length === 0 ? markup`` : markup`<h3>Warnings</h3>\n${table(['Finding', 'Experiments'], rows)}\n`;
}

const gaps = (all: readonly Gap[]): Markup =>
  table(
    ['Subject', 'Reason'],
    all.map(({ subjects, reason }) => [subjects.join(', '), reason]),
  );
