import { type ChaosTestResults, counted, ENDPOINTS_TESTED, type ExperimentResult, type LeftOut } from '@qflow/core';
import picocolors from 'picocolors';
import { endpointGaps } from '../cases/endpoints.ts';
import { overviewOf } from '../cases/overview.ts';
import { detailsOf, partsLeftOut } from '../details.ts';
import { staleAcceptances } from '../findings/acceptances.ts';
import { findingsOfRun, ofCaseIn } from '../findings/wording.ts';
import { earlierCoverageOf } from '../history/tested-paths.ts';
import { duration } from '../quantities.ts';
import { capital, firstOf, readable } from '../story/wording.ts';
import type { EntryOptions } from './entry.ts';
import { findingLines } from './findings.ts';
import { paintOf } from './paint.ts';
import { hanging, paragraph, wrap } from './width.ts';

/** For each cause of a gap. */
const MOST_ENDPOINTS = 3;
const MOST_LEFT_OUT = 2;

/** The summary of tests and of traffic. Their users think in endpoints, and have no experiments. */
export function endpointSummary(result: ChaosTestResults, options: EntryOptions): string {
  const { width, colors, failsFrom } = options;
  const all = findingsOfRun(result);
  const ofChecks = all.filter((one) => ofCaseIn(one) === undefined && one.status === 'warning');
  const findings = [
    ...findingLines(
      all.filter((one) => !ofChecks.includes(one)),
      options,
    ),
    ...ofChecks.flatMap(({ summary, cure }) => [
      '',
      ...hanging('Warning: ', `${capital(readable(summary))}. ${cure ?? ''}`, width),
    ]),
  ];
  const { verdict, isPartial, line } = overviewOf(result, failsFrom);
  const paint = (text: string): string =>
    picocolors.createColors(colors).bold(paintOf(colors)(isPartial ? 'inconclusive' : verdict)(text));
  const sentences = [...earlierCoverageOf(result), ...detailsOf(result).flatMap(whyOpen), ...staleAcceptances(result)];
  return [
    ...findings,
    ...(findings.length > 0 ? [''] : []),
    ...wrap(`${line} in ${duration(result.run.durationMs)}`, width).map(paint),
    ...[...new Set(sentences)].flatMap((sentence) => wrap(`${capital(sentence).replace(/\.$/, '')}.`, width)),
    ...untestedLines(result, width),
    ...partialLines(result, width),
    ...leftOutLines(result, width),
    '',
  ].join('\n');
}

/** The part of a verdict that neither a finding nor an untested endpoint explains. */
function whyOpen({ verdict, reason, checks, residue, tests, withoutFindings }: ExperimentResult): readonly string[] {
  const left = residue.map(({ what, remedy }) => `left behind: ${what} (${remedy})`);
  const open = checks.filter((check) => check.verdict === 'inconclusive');
  const own = withoutFindings ?? { verdict, reason };
  if (own.verdict === 'pass' || own.verdict === 'fail') return left;
  if (!open.some((check) => own.reason === `${check.name}: ${check.reason}`)) return [readable(own.reason), ...left];
  return open
    .map(({ name, reason: why = name }) =>
      // The run has quoted their error at its start.
      name === 'tests-pass' && tests?.failed.length
        ? `${counted(tests.failed.length, 'test')} failed without any fault, so endpoints may be missing`
        : name === ENDPOINTS_TESTED && verdict === 'fail'
          ? ''
          : readable(why),
    )
    .filter(Boolean);
}

const untestedLines = ({ endpoints = [] }: ChaosTestResults, width: number): readonly string[] =>
  endpointGaps(endpoints, MOST_ENDPOINTS).flatMap(({ reason, lines }) => [
    ...wrap(`Not tested (${reason}):`, width),
    ...lines.flatMap((line) => paragraph(line, width)),
  ]);

/** The line "Left out" tells which cases they lack. */
function partialLines({ endpoints = [] }: ChaosTestResults, width: number): readonly string[] {
  const names = endpoints.flatMap(({ name, outcome }) => (outcome === 'partial' ? name : []));
  return names.length === 0 ? [] : hanging('Partial endpoints: ', firstOf(names, MOST_ENDPOINTS), width);
}

/** The kinds of case that a source never has are no news to its users. */
function leftOutLines(result: ChaosTestResults, width: number): readonly string[] {
  const parts = partsLeftOut(result).filter(({ lacks }) => lacks === undefined);
  const unseen = detailsOf(result).flatMap(({ tests }) => tests?.withoutRequest ?? []);
  const isOfTests = ({ what }: LeftOut): number => Number(unseen.some((test) => what.includes(test)));
  const missing = (result.endpoints ?? []).flatMap((one) => one.missing ?? []);
  const isMissing = ({ what }: LeftOut): number => Number(missing.includes(what));
  const [first, ...others] = parts.sort(
    (one, other) => isMissing(other) - isMissing(one) || isOfTests(other) - isOfTests(one),
  );
  if (first === undefined) return [];
  if (others.length === 0) return hanging('Left out: ', `${first.what}: ${first.why}`, width);
  const named = [first, ...others].slice(0, MOST_LEFT_OUT).map(({ what }) => what);
  const rest = parts.length > named.length ? `; ${parts.length - named.length} more` : '';
  return hanging('Left out: ', `${named.join('; ')}${rest} (the report says why)`, width);
}
