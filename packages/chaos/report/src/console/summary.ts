import { type ChaosTestResults, type ExperimentResult, groupsOf } from '@qflow/core';
import picocolors from 'picocolors';
import { keyMetrics, readingText } from '../analysis/key-metrics.ts';
import { objectivesOf } from '../analysis/objectives.ts';
import { availabilityRecommendations } from '../analysis/poor-availability.ts';
import { attemptLines, repeatCounts } from '../attempts.ts';
import { caseCounts } from '../cases/coverage.ts';
import { caseTablesOf, endpointCounts, endpointGaps, endpointsOfRun, pathLists } from '../cases/endpoints.ts';
import { isOfEndpoints, partialLineOf } from '../cases/overview.ts';
import { coverageLines } from '../cases/text.ts';
import {
  behaviorsSeen,
  detailsOf,
  headlinesIn,
  isOfApplication,
  outcomeOf,
  partsLeftOut,
  remarkCounts,
  type SeenBehavior,
} from '../details.ts';
import { distributionsOf } from '../distributions.ts';
import { staleAcceptances } from '../findings/acceptances.ts';
import { findingCounts, findingsOfRun } from '../findings/wording.ts';
import { sourceOf } from '../history/record.ts';
import { earlierCoverageOf } from '../history/tested-paths.ts';
import { patternsForConsole } from '../patterns/tables.ts';
import { duration, measured } from '../quantities.ts';
import { responsesOf } from '../responses.ts';
import { listed, readable } from '../story/wording.ts';
import { targetTitle } from '../target-title.ts';
import { endpointSummary } from './endpoint-summary.ts';
import type { EntryOptions } from './entry.ts';
import { findingLines } from './findings.ts';
import { paintOf } from './paint.ts';
import { reuseLines, storyLines } from './story.ts';
import { fit, oneLine, pad, padLeft, paragraph, widthOf, wrap } from './width.ts';

export interface SummaryOptions extends Omit<EntryOptions, 'width'> {
  /** Columns to keep within; undefined where lines may be as long as they are. */
  readonly width: number | undefined;
}

const indent = '  ';
/** Columns in which a reason can still be read. */
const leastReason = 24;
/** For each cause of a gap, and for each list of paths. */
const MOST_ENDPOINTS = 6;
/** Of those that are left out. More lines would hide the parts that the user can change. */
const MOST_KINDS = 2;

/** The outcome of a run, for a person at a terminal. `isVerbose` adds the tables of cases, and tells every finding in full. */
export function summary(result: ChaosTestResults, options: SummaryOptions): string {
  const { bold } = picocolors.createColors(options.colors);
  const width = options.width ?? Number.POSITIVE_INFINITY;
  if (isOfEndpoints(result) && !options.isVerbose) return endpointSummary(result, { ...options, width });
  const lines: string[] = ['', ...table(result, options, width), ...patternsForConsole(result, width, bold)];
  const section = (title: string, entries: readonly string[]): void => {
    if (entries.length > 0) lines.push('', bold(title), ...entries.flatMap((entry) => paragraph(entry, width)));
  };

  // Other systems have no statuses, and their suites too many faults for a screen.
  const responses = detailsOf(result)
    .filter(isOfApplication)
    .flatMap((detail) => responsesOf(detail).map(({ fault, text }) => `${detail.id}: ${fault}: ${text}`));
  section('Responses under faults', responses);

  for (const cases of options.isVerbose ? detailsOf(result).flatMap(caseTablesOf) : [])
    lines.push(
      '',
      bold(`Cases of ${oneLine(cases.title)}`),
      ...coverageLines(cases, width - indent.length).map((line) => indent + line),
    );

  section('Resilient behaviours', behaviorsSeen(result).map(seenBehavior));

  const recommended = groupsOf(detailsOf(result).flatMap(availabilityRecommendations), ({ what }) => what);
  section(
    'Recommendations',
    recommended.map((same) => `${whereOf(same.map(({ experiment }) => experiment))}: ${same[0].what}`),
  );

  const distributions = detailsOf(result).flatMap((detail) =>
    distributionsOf(detail).map(({ kind, text }) => `${detail.id}: ${kind}: ${text}`),
  );
  section('Measured times', distributions);

  const attempts = detailsOf(result).flatMap((detail) => attemptLines(detail).map((line) => `${detail.id}: ${line}`));
  section('Repeated on a starved host', attempts.map(readable));

  const missing = partsLeftOut(result);
  const kinds = missing.filter(({ lacks }) => lacks !== undefined);
  const joined = kinds.length > MOST_KINDS && !options.isVerbose ? kinds : [];
  const unrunnable = `cases that cannot run here (--verbose says why): ${joined.map(({ what }) => what).join(', ')}`;
  section('Left out', [
    ...(joined.length > 0 ? [unrunnable] : []),
    ...missing
      .filter((one) => !joined.includes(one))
      .map(({ what, why, experiments }) => `${what}: ${why} (${whereOf(experiments)})`),
  ]);
  section('Stale entries', staleAcceptances(result));

  lines.push(...notRunnable(detailsOf(result), options, width));
  for (const detail of detailsOf(result).filter(({ verdict }) => verdict !== 'not-runnable')) {
    const hasFindings = detail.verdict === 'fail' && detail.checks.some(({ verdict }) => verdict === 'fail');
    if (detail.verdict === 'pass' || (hasFindings && detail.residue.length === 0)) continue;
    lines.push('', ...notPassed(detail, options, width));
  }
  const findings = findingsOfRun(result);
  if (findings.length > 0) lines.push('', ...wrap(`Findings: ${findingCounts(findings)}`, width).map(bold));
  lines.push(...findingLines(findings, { ...options, width }));

  if (result.endpoints !== undefined) {
    const endpoints = endpointsOfRun(result);
    lines.push('', ...wrap(endpointCounts(endpoints), width).map(bold));
    lines.push(...earlierCoverageOf(result).flatMap((sentence) => paragraph(sentence, width)));
    const most = options.isVerbose ? Infinity : MOST_ENDPOINTS;
    for (const list of [...pathLists(endpoints, most), ...endpointGaps(endpoints, most)])
      lines.push(
        ...paragraph(list.title, width),
        ...list.lines.flatMap((line) => paragraph(line, width - indent.length)).map((line) => indent + line),
      );
  }

  // Cases have no load to measure.
  if (detailsOf(result).length === 0 || detailsOf(result).some(({ cases }) => cases === undefined))
    lines.push('', ...metricLines(result).flatMap((line) => (widthOf(line) <= width ? line : wrap(line, width))));
  const partial = partialLineOf(result, options.failsFrom);
  lines.push('', ...wrap(partial ? `${partial} ${circumstances(result)}` : totals(result), width), '');
  return lines.join('\n');
}

const seenBehavior = ({ behavior, mechanism, experiments }: SeenBehavior): string =>
  `${behavior}${mechanism === '' ? '' : ` (${mechanism})`}: ${whereOf(experiments)}`;

/** Which experiments they are stands in the files, where there are more than two. */
const whereOf = (experiments: readonly string[]): string =>
  experiments.length > 2 ? `${experiments.length} experiments` : experiments.join(', ');

function table(result: ChaosTestResults, options: SummaryOptions, width: number): readonly string[] {
  const paint = paintOf(options.colors);
  const { dim } = picocolors.createColors(options.colors);
  const details = detailsOf(result);
  const headlines = headlinesIn(details);
  const titles = ['verdict', 'experiment', ...headlines.map(({ title }) => title), 'reason'];
  const rows = details.map((detail) => [
    detail.verdict,
    oneLine(detail.id),
    ...headlines.map(({ metric }) => measured(detail.metrics[metric])),
    oneLine(reasonCell(detail)),
  ]);

  const last = titles.length - 1;
  const widths = titles
    .slice(0, last)
    .map((title, column) => Math.max(...[titles, ...rows].map((row) => widthOf(row[column] ?? title))));
  const room = Math.max(0, width - widths.reduce((sum, each) => sum + each + indent.length, 0));
  // Where a reason has no room beside the figures it stands below them.
  const isNarrow = room < leastReason;
  const cells = (row: readonly string[]) =>
    row
      .slice(0, isNarrow ? fitting(widths, width) : undefined)
      .map((text, column) =>
        column === last
          ? fit(text, room)
          : column < 2
            ? pad(text, widths[column] ?? 0)
            : padLeft(text, widths[column] ?? 0),
      );

  return [
    dim(fitEnd(cells(titles).join(indent), width)),
    ...rows.flatMap((row, at) => {
      const [verdict = '', ...others] = cells(row);
      const rest = fitEnd(others.join(indent), width - widthOf(verdict) - indent.length);
      const line = paint(details[at]?.verdict ?? 'inconclusive')(verdict) + indent + rest;
      return [
        line,
        ...(isNarrow && row[0] !== 'pass' && row[0] !== 'not-runnable' ? paragraph(row[last] ?? '', width) : []),
      ];
    }),
  ];
}

function reasonCell(detail: ExperimentResult): string {
  if (detail.verdict === 'not-runnable') return 'see below';
  return detail.verdict === 'fail' && detail.cases ? caseCounts(detail.cases) : outcomeOf(detail);
}

/** How many columns a narrow terminal shows whole; who it is about and what came of it are always there. */
function fitting(widths: readonly number[], width: number): number {
  const ends = widths.map((_, column) =>
    widths.slice(0, column + 1).reduce((sum, each) => sum + each + indent.length, 0),
  );
  return Math.max(2, ends.filter((end) => end - indent.length <= width).length);
}

/** Cuts what a narrow terminal cannot show, keeping the spaces between the columns. */
function fitEnd(text: string, width: number): string {
  return widthOf(text) <= width ? text.trimEnd() : `${[...text].slice(0, Math.max(0, width - 1)).join('')}…`;
}

/** Each reason once and uncut, below the experiments that share it. */
function notRunnable(details: readonly ExperimentResult[], options: SummaryOptions, width: number): readonly string[] {
  const paint = paintOf(options.colors)('not-runnable');
  const blocked = details.filter(({ verdict }) => verdict === 'not-runnable');
  return groupsOf(blocked, ({ reason }) => reason).flatMap((same) => [
    '',
    ...wrap(`not-runnable: ${same.map(({ id }) => id).join(', ')}`, width).map(paint),
    ...paragraph(readable(same[0].reason), width),
  ]);
}

/** The part of a verdict that no finding explains: an abort, a leftover, or the missing evidence. */
function notPassed(detail: ExperimentResult, options: SummaryOptions, width: number): readonly string[] {
  const paint = paintOf(options.colors)(detail.verdict);
  const left = detail.residue.map(({ what, remedy }) => `left behind: ${what} (${remedy})`);
  const open = detail.checks
    .filter(({ verdict, name, reason }) => verdict !== 'pass' && detail.reason !== `${name}: ${reason}`)
    .map(({ name, reason = 'no reason was given' }) => `${name}: ${readable(reason)}`);
  const lines = [...reuseLines(detail)];
  if (detail.verdict === 'aborted') lines.push(...storyLines(detail));
  else if (detail.verdict === 'fail') lines.push(...(left.length > 0 ? left : [readable(detail.reason)]));
  else lines.push(readable(detail.reason), ...open, ...left);
  lines.push(`again: ${detail.replay}`);
  return [
    ...wrap(`${detail.verdict}: ${detail.id}`, width).map(paint),
    ...lines.flatMap((line) => paragraph(line, width)),
  ];
}

/** The tiles of the page, and the objectives that the file sets. */
function metricLines(result: ChaosTestResults): readonly string[] {
  const metrics = keyMetrics.map((metric) => {
    const reading = metric.read(result);
    const text = readingText(metric, reading);
    return [metric.title, text ?? '–', text === null ? 'not measured' : metric.basis(reading)] as const;
  });
  const objectives = objectivesOf(result).flatMap(({ title, text, name, limitMs, status }) =>
    limitMs === undefined ? [] : [[title, text, `${name} of ${duration(limitMs)} ${status}`] as const],
  );
  const rows = [...metrics, ...objectives];
  const widest = (column: 0 | 1): number => Math.max(...rows.map((row) => widthOf(row[column])));
  return rows.map(([title, value, note]) => [pad(title, widest(0)), pad(value, widest(1)), note].join(indent));
}

function totals(result: ChaosTestResults): string {
  const { totalTests, passed, failed, aborted, inconclusive, notRunnable } = result.summary;
  const others = [
    [failed, 'failed'],
    [aborted, 'aborted'],
    [inconclusive, 'inconclusive'],
    [notRunnable, 'not runnable'],
  ] as const;
  const counted = others.filter(([count]) => count > 0).map(([count, word]) => `, ${count} ${word}`);
  return `${passed} of ${totalTests} passed${counted.join('')} ${circumstances(result)}`;
}

function circumstances(result: ChaosTestResults): string {
  const { run } = result;
  const remarks = [...remarkCounts(detailsOf(result)), ...repeatCounts(detailsOf(result))];
  const remarked = remarks.length === 0 ? '' : `, with ${listed(remarks)}`;
  return `in ${duration(run.durationMs)}${remarked}: ${targetTitle(run.target, sourceOf(result.run))} on ${run.environment}, seed ${run.seed}`;
}
