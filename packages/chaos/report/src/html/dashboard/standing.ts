// The state of all experiments over many runs. The dashboard of one run knows only its own.
import type { RunRecord } from '../../history/record.ts';
import { trendOf } from '../../history/trend.ts';
import { type Markup, markup } from '../../markup.ts';
import { dateOf } from '../../quantities.ts';
import { anchorOf } from '../anchor.ts';
import { verdictOf, worseText } from '../marks.ts';
import { grid } from './grid.ts';

type Latest = RunRecord['experiments'][number] & { readonly run: RunRecord; readonly href: string };

/** Takes the id of a run. */
type ReportUrl = (run: string) => string;

/** The latest verdict of each experiment. A failure stays until the experiment passes in the same environment. */
function latestOf(records: readonly RunRecord[], reportUrlOf: ReportUrl): readonly Latest[] {
  const latest = new Map<string, Latest>();
  for (const run of records) {
    for (const one of run.experiments) {
      const known = latest.get(one.id);
      const isFixed = one.verdict === 'pass' && run.environment === known?.run.environment;
      if (known?.verdict === 'fail' && one.verdict !== 'fail' && !isFixed) continue;
      latest.set(one.id, { ...one, run, href: `${reportUrlOf(run.id)}#${anchorOf(one)}` });
    }
  }
  return [...latest.values()];
}

/** A grid of the latest verdicts in these runs, the oldest first. Nothing where the run that is `shown` has them all. */
export function latestVerdicts(
  records: readonly RunRecord[],
  shown: RunRecord | undefined,
  reportUrlOf: ReportUrl,
): Markup {
  const latest = latestOf(records, reportUrlOf);
  return latest.every(({ run }) => run === shown) ? markup`` : grid('Latest verdicts', latest);
}

/** The experiments that got worse, and the failures that the run that is `shown` does not have. */
export function knownProblems(
  records: readonly RunRecord[],
  shown: RunRecord | undefined,
  reportUrlOf: ReportUrl,
): Markup {
  const trends = trendOf(records);
  const items = latestOf(records, reportUrlOf).flatMap(({ id, verdict, run, href }) => {
    const isStillFailed = verdict === 'fail' && run !== shown;
    const problems = [
      ...(isStillFailed ? [`failed on ${dateOf(run.startedAt)}, and has not passed since`] : []),
      ...(trends.find((trend) => trend.id === id)?.worse.map(worseText) ?? []),
    ];
    return problems.length === 0
      ? []
      : markup`<li>${verdictOf(verdict)} <a href="${href}">${id}</a>: ${problems.join('; ')}</li>\n`;
  });
  return items.length === 0
    ? markup``
    : markup`<section class="card findings fail"><h2>Known problems</h2><ul class="checks">${items}</ul></section>`;
}
