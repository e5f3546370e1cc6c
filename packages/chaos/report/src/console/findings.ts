import { type CaseFinding, type FindingWithEvidence, findingsOf } from '@qflow/core';
import picocolors from 'picocolors';
import { outlineOf, pictureOf } from '../cases/text.ts';
import { placesWithCallers } from '../findings/callers.ts';
import { endpointsOfGroup, type Group, groupsOf } from '../findings/groups.ts';
import { consequenceWords, extentOf, findingCounts, placeTexts, statusWords } from '../findings/wording.ts';
import { withoutControls } from '../markup.ts';
import { trailOf } from '../story/trail.ts';
import { firstOf, readable } from '../story/wording.ts';
import { paintOf } from './paint.ts';
import { reuseLines, storyLines, trailLines } from './story.ts';
import { paragraph, wrap } from './width.ts';

interface Options {
  readonly width: number;
  readonly colors: boolean;
  readonly isVerbose?: boolean | undefined;
}

const MOST_IN_FULL = 3;
const MOST_PLACES = 2;
const MOST_LOG_LINES = 3;
/** Of one cause. */
const MOST_NAMES = 6;
const MOST_WHY_NEW = 3;
const INDENT = '    ';

/** The gravest causes in full, and a line for each other. A finding that is accepted by its id is only counted. */
export function findingLines(all: readonly FindingWithEvidence[], options: Options): readonly string[] {
  if (all.length === 0) return [];
  const { width, colors, isVerbose } = options;
  const groups = groupsOf(all.filter((one) => isVerbose || one.occurrences[0].check.finding === undefined));
  // A warning takes no place from a finding that fails the run.
  const open = ['new', 'warning'].flatMap((wanted) => groups.filter(([{ status }]) => status === wanted));
  const inFull = groups.filter((one) => isVerbose || open.slice(0, MOST_IN_FULL).includes(one));
  const others = groups.filter((one) => !inFull.includes(one));
  return [
    '',
    ...wrap(`Findings: ${findingCounts(all)}`, width).map(picocolors.createColors(colors).bold),
    ...inFull.flatMap((one) => ['', ...fullLines(one, options)]),
    ...(inFull.length > 0 && others.length > 0 ? [''] : []),
    ...others.flatMap((group) => [
      ...wrap(shortLine(group[0]), width).map(paintOf(colors)(statusWords[group[0].status])),
      ...groupLines(group, options),
    ]),
  ];
}

/** The reach of a cause, and why it is new. */
function groupLines(group: Group, { width, isVerbose }: Options): readonly string[] {
  const most = isVerbose ? Infinity : MOST_NAMES;
  const ids = group.map(({ id }) => id);
  const reach = [`in: ${firstOf(endpointsOfGroup(group), most)}`, `${ids.length} findings: ${firstOf(ids, most)}`];
  // With --verbose each further finding has lines of its own.
  const reasons = [...new Set((isVerbose ? [group[0]] : group).flatMap(({ whyNew }) => whyNew ?? []))];
  return [
    ...(group.length > 1 ? reach : []),
    ...reasons.slice(0, MOST_WHY_NEW).map((reason) => `new: ${reason}`),
    ...(reasons.length > MOST_WHY_NEW ? [`new: ${reasons.length - MOST_WHY_NEW} more in the report`] : []),
  ].flatMap((line) => paragraph(line, width));
}

const labelled = (texts: Readonly<Record<string, string | undefined>>, width: number): readonly string[] =>
  Object.entries(texts).flatMap(([label, text]) => (text === undefined ? [] : paragraph(`${label}: ${text}`, width)));

const memberLines = ({ id, title, whyNew, why, again }: FindingWithEvidence, width: number): readonly string[] => [
  ...paragraph(`also: ${title} [${id}]`, width),
  ...labelled({ new: whyNew, why, again }, width - 2).map((line) => `  ${line}`),
];

function shortLine(finding: FindingWithEvidence): string {
  const { id, status, check, title, summary, excuse, why, occurrences } = finding;
  const [{ detail }] = occurrences;
  const [place] = placeTexts(finding);
  const remark = why === undefined ? excuse : `(why: ${why})`;
  const text = detail.cases === undefined ? readable(summary) : title;
  return `${statusWords[status]} ${detail.id} ${check}: ${text}${place === undefined ? '' : `, at ${place}`} [${id}] ${remark ?? ''}`;
}

function fullLines(group: Group, options: Options): readonly string[] {
  const [finding, ...others] = group;
  const { id, status, title, consequence, summary, cure, excuse, why, again } = finding;
  const [{ detail, check }] = finding.occurrences;
  const [ofCase] = findingsOf(check);
  const word = statusWords[status];
  const told = (lines: readonly string[]) => lines.flatMap((line) => paragraph(line, options.width));
  // The line of the verdict names only the first failed check.
  const isFirst = check === detail.checks.find(({ verdict }) => verdict === 'fail');
  const body =
    ofCase === undefined && status === 'new'
      ? told([
          `fail: ${detail.id}${isFirst ? '' : ` ${check.name}: ${readable(summary)}`}`,
          ...storyLines(detail, check),
        ])
      : [
          ...told([
            `${word} ${detail.id} ${check.name}: ${readable(summary)}${ofCase ? ` (${extentOf(finding)})` : ''}`,
          ]),
          ...(ofCase === undefined ? told(trailLines(check).slice(0, 1)) : caseLines(finding, ofCase, options)),
          ...labelled({ cure }, options.width),
        ];
  return [
    ...wrap(`${consequenceWords[consequence]}: ${title} [${id}]`, options.width).map(paintOf(options.colors)(word)),
    ...groupLines(group, options),
    ...body,
    ...told(reuseLines(detail)),
    ...labelled({ note: excuse, why }, options.width),
    // A break inside the quoted name of a test would spoil the pasted command.
    ...(finding.tests ? [`  again: ${withoutControls(again)}`] : labelled({ again }, options.width)),
    ...(options.isVerbose ? others.flatMap((one) => memberLines(one, options.width)) : []),
  ];
}

function caseLines(
  finding: FindingWithEvidence,
  ofCase: CaseFinding,
  { width, isVerbose }: Options,
): readonly string[] {
  const [{ check }] = finding.occurrences;
  const { logs } = trailOf(check);
  // Python names the error below its frames.
  const error = check.evidence.filter((line) => Object(line).type === 'log').findIndex((line) => Object(line).isError);
  const end = Math.max(MOST_LOG_LINES, error + 1);
  const places = placesWithCallers(finding).slice(0, isVerbose ? undefined : MOST_PLACES);
  // Without a place, the log is the only lead to the code.
  const lines = isVerbose || finding.consequence === 'crash' ? logs : logs.slice(0, Number(places.length === 0));
  return [
    ...places.flatMap((place) => paragraph(`at: ${place}`, width)),
    ...(finding.tests ?? []).flatMap((test) => paragraph(`test: ${test}`, width)),
    ...(isVerbose ? pictureOf : outlineOf)(ofCase, width - INDENT.length).map((line) => (INDENT + line).trimEnd()),
    ...(isVerbose ? lines : lines.slice(end - MOST_LOG_LINES, end)).flatMap((line) => paragraph(`log: ${line}`, width)),
  ];
}
