import { type CaseFinding, type FindingWithEvidence, findingsOf } from '@qflow/core';
import picocolors from 'picocolors';
import { outlineOf, pictureOf } from '../cases/text.ts';
import { consequenceWords, extentOf, findingCounts, placeTexts, statusWords } from '../findings/wording.ts';
import { trailOf } from '../story/trail.ts';
import { readable } from '../story/wording.ts';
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
const INDENT = '    ';

/** The gravest findings in full, and a line for each other. A finding that is accepted by its id is only counted. */
export function findingLines(all: readonly FindingWithEvidence[], options: Options): readonly string[] {
  if (all.length === 0) return [];
  const { width, colors, isVerbose } = options;
  // A warning takes no place from a finding that fails the run.
  const open = ['new', 'warning'].flatMap((wanted) => all.filter(({ status }) => status === wanted));
  const inFull = all.filter((one) => isVerbose || open.slice(0, MOST_IN_FULL).includes(one));
  const others = all.filter((one) => !inFull.includes(one) && one.occurrences[0].check.finding === undefined);
  return [
    '',
    ...wrap(`Findings: ${findingCounts(all)}`, width).map(picocolors.createColors(colors).bold),
    ...inFull.flatMap((one) => ['', ...fullLines(one, options)]),
    ...(inFull.length > 0 && others.length > 0 ? [''] : []),
    ...others.flatMap((one) => wrap(shortLine(one), width).map(paintOf(colors)(statusWords[one.status]))),
  ];
}

function shortLine(finding: FindingWithEvidence): string {
  const { id, status, check, title, summary, excuse, why, occurrences } = finding;
  const [{ detail }] = occurrences;
  const [place] = placeTexts(finding);
  const remark = why === undefined ? excuse : `(why: ${why})`;
  const text = detail.cases === undefined ? readable(summary) : title;
  return `${statusWords[status]} ${detail.id} ${check}: ${text}${place === undefined ? '' : `, at ${place}`} [${id}] ${remark ?? ''}`;
}

function fullLines(finding: FindingWithEvidence, options: Options): readonly string[] {
  const { id, status, title, consequence, summary, cure, excuse, why, again } = finding;
  const [{ detail, check }] = finding.occurrences;
  const [ofCase] = findingsOf(check);
  const word = statusWords[status];
  const told = (lines: readonly string[]) => lines.flatMap((line) => paragraph(line, options.width));
  const labelled = (texts: Readonly<Record<string, string | undefined>>) =>
    told(Object.entries(texts).flatMap(([label, text]) => (text === undefined ? [] : `${label}: ${text}`)));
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
          ...labelled({ cure }),
        ];
  return [
    ...wrap(`${consequenceWords[consequence]}: ${title} [${id}]`, options.width).map(paintOf(options.colors)(word)),
    ...body,
    ...told(reuseLines(detail)),
    ...labelled({ note: excuse, why, again }),
  ];
}

function caseLines(
  finding: FindingWithEvidence,
  ofCase: CaseFinding,
  { width, isVerbose }: Options,
): readonly string[] {
  const { logs } = trailOf(finding.occurrences[0].check);
  const places = placeTexts(finding).slice(0, isVerbose ? undefined : MOST_PLACES);
  // Without a place, the log is the only lead to the code.
  const lines = isVerbose || finding.consequence === 'crash' ? logs : logs.slice(0, Number(places.length === 0));
  return [
    ...places.flatMap((place) => paragraph(`at: ${place}`, width)),
    ...(isVerbose ? pictureOf : outlineOf)(ofCase, width - INDENT.length).map((line) => (INDENT + line).trimEnd()),
    ...lines.slice(0, isVerbose ? undefined : MOST_LOG_LINES).flatMap((line) => paragraph(`log: ${line}`, width)),
  ];
}
