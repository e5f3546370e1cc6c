import type { ChaosTestResults } from '@qflow/core';
import {
  dashboard,
  duration,
  knownProblems,
  latestVerdicts,
  type Markup,
  markup,
  type RunRecord,
  verdictOf,
} from '@qflow/report';
import { readResult } from '@qflow/runner/results';
import type { Archive } from '../state/archive.ts';
import { describeEntry, type Entry } from '../state/audit-log.ts';
import type { Run } from '../state/run.ts';

const PAGE_SIZE = 15;
/** Exit codes above this one mean a signal. */
const SIGNALLED = 128;

/** The script opens these links, since a report needs the token. */
const reportUrl = (id: string): string => `#run=${id}`;
/** The script fills it in, in the reader's time zone. */
const time = (at: string): Markup => markup`<time datetime="${at}"></time>`;

/** The dashboard of the latest run, with the problems and the verdicts that only earlier runs show. */
export function overview(all: readonly RunRecord[], archive: Archive): Markup {
  // A run that a person stopped or halted must not hide the failure before it.
  const records = all.filter(
    ({ exitCode, isHalted, experiments }) =>
      (exitCode < SIGNALLED && !isHalted) || experiments.some(({ verdict }) => verdict === 'fail'),
  );
  const latest = records.at(-1);
  if (latest === undefined) {
    return markup`<div class="empty"><h1>No results yet</h1><p class="quiet">The dashboard appears after the first complete run.</p></div>`;
  }
  const result = resultOf(latest, archive);
  const shown = result === null ? undefined : latest;
  const caption = markup`<p class="caption">Latest complete run <a href="${reportUrl(latest.id)}">Open its report</a></p>`;
  return markup`${knownProblems(records, shown, reportUrl)}
${result === null ? '' : [caption, dashboard(result, records.slice(0, -1), reportUrl(latest.id))]}
${latestVerdicts(records, shown, reportUrl)}`;
}

/** Null if the file is gone or damaged. */
function resultOf({ id }: RunRecord, archive: Archive): ChaosTestResults | null {
  const run = archive.find(id);
  const path = run && archive.fileOf(run, 'result.json');
  return (path && readResult(path)) || null;
}

export function pastRuns(archive: Archive, wantedOffset: number): Markup {
  const runs = archive.runs().filter(({ status }) => status === 'finished');
  if (runs.length === 0) return markup`<h2>Past runs</h2><p class="quiet">No run has finished yet.</p>`;
  const offset = wantedOffset < runs.length ? wantedOffset : 0;
  const shown = runs.slice(offset, offset + PAGE_SIZE);
  const turn = (label: string, to: number) =>
    markup`<button data-offset="${to}" ${to < 0 || to >= runs.length ? 'disabled' : ''}>${label}</button>`;
  const pages = markup`<div class="actions"><small>${offset + 1} to ${offset + shown.length} of ${runs.length}</small>
${turn('Newer', offset - PAGE_SIZE)}${turn('Older', offset + PAGE_SIZE)}</div>`;
  return markup`<h2>Past runs</h2><table>
<thead><tr><th>Verdict</th><th>Started</th><th>Experiments</th><th>Result</th><th>By</th><th class="number">Duration</th></tr></thead>
<tbody>${shown.map((run) => row(run, archive.fileOf(run, 'report.html') !== null))}</tbody>
</table>${runs.length > PAGE_SIZE ? pages : ''}`;
}

function row(run: Run, hasReport: boolean): Markup {
  const { id, verdict, reason, experiments, startedBy, queuedAt, startedAt, finishedAt } = run;
  const started = time(startedAt ?? queuedAt);
  return markup`<tr><td>${verdict === null ? '' : verdictOf(verdict)}</td>
<td title="${id}">${hasReport ? markup`<a href="${reportUrl(id)}">${started}</a>` : started}</td>
<td>${experiments.length > 2 ? `${experiments.length} experiments` : experiments.join(', ')}</td>
<td class="quiet" title="${reason ?? ''}">${reason ?? ''}</td><td class="quiet">${startedBy}</td>
<td class="number">${startedAt && finishedAt ? duration(Date.parse(finishedAt) - Date.parse(startedAt)) : '–'}</td></tr>`;
}

export const auditLog = (entries: readonly Entry[]): Markup =>
  markup`<ol class="lines">${entries.toReversed().map((entry) => markup`<li>${time(entry.at)} ${describeEntry(entry)}</li>`)}</ol>`;
