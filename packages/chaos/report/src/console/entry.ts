import {
  type CaseFinding,
  type CodePlace,
  type FindingWithEvidence,
  failsRun,
  type Level,
  printArguments,
} from '@qflow/core';
import picocolors from 'picocolors';
import { outlineOf, pictureOf } from '../cases/text.ts';
import { placeWithCallers } from '../findings/callers.ts';
import { endpointsOfGroup, furtherBugsIn, type Group } from '../findings/groups.ts';
import { repeatsOfGroup } from '../findings/repeats.ts';
import {
  adviceText,
  extentOf,
  fixLabel,
  fixText,
  frameText,
  levelWords,
  ofCaseIn,
  placeTexts,
} from '../findings/wording.ts';
import { withoutControls } from '../markup.ts';
import { trailOf } from '../story/trail.ts';
import { capital, firstOf, readable } from '../story/wording.ts';
import { paintOf } from './paint.ts';
import { reuseLines } from './story.ts';
import { fit, hanging, pad, padLeft, paragraph, widthOf } from './width.ts';

export interface EntryOptions {
  readonly width: number;
  readonly colors: boolean;
  readonly isVerbose?: boolean | undefined;
  /** The lowest level that fails the run. */
  readonly failsFrom?: Level | undefined;
  /** Gives the command that tests the fix of a finding. @param words those of the run of its paths, for a reader without the results */
  readonly repeatOf?: ((id: string, words: string | undefined) => string) | undefined;
}

const MOST_PLACES = 3;
const MOST_DIFFERENCES = 2;
const MOST_LOG_LINES = 3;
const MOST_NAMES = 6;
const MOST_WHY_NEW = 3;
const LEVEL_COLUMNS = 12;
const LABEL_COLUMNS = 10;
const INDENT = '    ';

/** The level and the title of a cause. */
function headLines([finding]: Group, { width, colors, failsFrom }: EntryOptions, more?: string): readonly string[] {
  const { level, title, status } = finding;
  const fails = failsRun(finding, failsFrom);
  const usual = level === 'note' ? !fails : fails;
  const mark = status === 'accepted' ? 'accepted' : usual ? undefined : fails ? 'fails the run' : 'warning';
  const remarks = [more, mark].filter(Boolean).join('; ');
  const paint = paintOf(colors)(fails ? 'fail' : status === 'accepted' ? 'accepted' : 'warning');
  const word = pad(levelWords[level], LEVEL_COLUMNS);
  return hanging(word, `${capital(title)}${remarks && ` (${remarks})`}`, width).map((line) =>
    line.replace(word, paint(word)),
  );
}

/** A cause in a few lines. */
export function shortEntry(group: Group, options: EntryOptions): readonly string[] {
  const [finding] = group;
  const { id, level, why } = finding;
  const isMere = level === 'note' && finding.status === 'warning' && !failsRun(finding, options.failsFrom);
  const more = moreLike(withoutFurtherBugs(group, options)) ?? (isMere ? placeTexts(finding)[0] : undefined);
  const details = isMere ? [] : [placeTexts(finding)[0], id, why && `why: ${why}`].filter(Boolean);
  return [
    ...headLines(group, options, more),
    ...[details.join(' · '), ...reasonsOf(group).map((reason) => `New: ${reason}`)].flatMap((text) =>
      text === '' ? [] : hanging(' '.repeat(LEVEL_COLUMNS), text, options.width),
    ),
    ...furtherBugLines(group, options),
  ];
}

const moreLike = ({ length }: Group): string | undefined => (length > 1 ? `${length - 1} more like it` : undefined);

function withoutFurtherBugs(group: Group, { failsFrom }: EntryOptions): Group {
  const further = furtherBugsIn(group, failsFrom).flat();
  return [group[0], ...group.slice(1).filter((one) => !further.includes(one))];
}

/** A few indented lines for each. */
function furtherBugLines(group: Group, options: EntryOptions): readonly string[] {
  const width = options.width - 2;
  const lines = furtherBugsIn(group, options.failsFrom).flatMap((bug) => {
    const [finding] = bug;
    const isSameFix = finding.cure === group[0].cure;
    const details = [placeTexts(finding)[0], finding.id, isSameFix && 'same fix'].filter(Boolean).join(' · ');
    const texts = isSameFix ? [details] : [details, adviceText(finding) ?? ''];
    return [
      ...headLines(bug, { ...options, width }, moreLike(bug)),
      ...texts.flatMap((text) => hanging(' '.repeat(LEVEL_COLUMNS), text, width)),
    ];
  });
  return lines.map((line) => `  ${line}`);
}

/** A cause that cases have shown, with its lines of code, its evidence and its fix. */
export function fullEntry(group: Group, options: EntryOptions): readonly string[] {
  const { width, isVerbose } = options;
  const [finding, ...others] = group;
  const ofCase = ofCaseIn(finding)!;
  const code = codeLines(
    finding.places.filter(({ line }) => line !== undefined),
    options,
  );
  const indented = (lines: readonly string[]) => lines.map((line) => (INDENT + line).trimEnd());
  const evidence = isVerbose
    ? [
        ...paragraph(`${finding.check}: ${readable(finding.summary)} (${extentOf(finding)})`, width),
        ...indented(pictureOf(ofCase, width - INDENT.length)),
      ]
    : code.length > 0
      ? comparison(ofCase, width)
      : indented(outlineOf(ofCase, width - INDENT.length));
  const blocks = [
    headLines(group, options),
    code,
    [
      ...evidence,
      ...logLines(finding, options),
      ...reuseLines(finding.occurrences[0].detail).flatMap((line) => paragraph(line, width)),
    ],
    adviceLines(group, options),
    isVerbose ? others.flatMap((one) => memberLines(one, finding, width)) : furtherBugLines(group, options),
  ];
  return blocks.filter(({ length }) => length > 0).flatMap((block, place) => (place === 0 ? block : ['', ...block]));
}

function codeLines(places: readonly CodePlace[], { width, colors, isVerbose }: EntryOptions): readonly string[] {
  const { dim } = picocolors.createColors(colors);
  const isFirstOfLine = ({ file, line }: CodePlace, at: number): boolean =>
    places.findIndex((one) => one.file === file && one.line === line) === at;
  const shown = places.filter(isFirstOfLine).slice(0, isVerbose ? undefined : MOST_PLACES);
  const digits = Math.max(0, ...shown.map(({ line }) => String(line).length));
  const margin = (number = ''): string => `${INDENT}${padLeft(number, digits)} │ `;
  return shown.flatMap((place, at) => {
    const { file, line, source = place.call, remark } = place;
    const isSameFunction = shown[at - 1]?.file === file && shown[at - 1]?.function === place.function;
    return [
      ...(isSameFunction ? [] : paragraph(placeWithCallers(place, places), width)),
      ...(source === undefined ? [] : [dim(margin(String(line))) + fit(source, width - margin().length)]),
      ...(remark === undefined ? [] : hanging(margin(), remark, width).map(dim)),
    ];
  });
}

/** The requests of a case, and its end beside that of a run without a race or a fault. */
function comparison({ steps, differences, comparedWith, outcomes }: CaseFinding, width: number): readonly string[] {
  const requests = steps.filter(({ kind }) => kind === 'request');
  const [one, other] = [0, 1].map((wanted) => requests.find(({ lane }) => lane === wanted)?.text);
  const sent = other === undefined ? { request: one } : one === other ? { 'A and B': one } : { A: one, B: other };
  // A changed value tells more than a missing row.
  const rows = differences
    .flatMap(({ brief }) => brief ?? [])
    .toSorted((one, other) => Object.keys(other).length - Object.keys(one).length);
  const reads = differences.map(({ subject, expected, found }) => ({
    expected: `${subject}: ${expected}`,
    found: `${subject}: ${found}`,
  }));
  // The statuses of a race are among its differences too.
  const shown = (rows.length > 0 ? rows : reads.filter((_, at) => !/^\d+$/.test(differences[at]!.found))).slice(
    0,
    MOST_DIFFERENCES,
  );
  const ends = (['expected', 'found'] as const).map((side, at) => ({
    label: outcomes?.[at]?.name ?? (side === 'found' ? 'found' : comparedWith),
    texts: [
      ...(outcomes ? [outcomes[at]!.statuses.map((status) => status || 'no response').join(', ')] : []),
      ...new Set(shown.flatMap((one) => one[side] ?? [])),
    ],
  }));
  const labels = [...Object.keys(sent), ...ends.flatMap(({ label, texts }) => (texts.length > 0 ? label : []))];
  const margin = (label: string): string => `  ${pad(label, Math.max(...labels.map(widthOf)))}  `;
  return [
    ...Object.entries(sent).flatMap(([label, text]) =>
      text ? margin(label) + fit(text, width - widthOf(margin(''))) : [],
    ),
    ...ends.flatMap(({ label, texts }) => (texts.length > 0 ? hanging(margin(label), texts.join(' · '), width) : [])),
  ];
}

function logLines({ occurrences, places, check: name }: FindingWithEvidence, { width, isVerbose }: EntryOptions) {
  const [{ check }] = occurrences;
  const { logs } = trailOf(check);
  // Python names the error below its frames.
  const error = check.evidence.filter((line) => Object(line).type === 'log').findIndex((line) => Object(line).isError);
  const end = Math.max(MOST_LOG_LINES, error + 1);
  // Without a place, the log is the only lead to the code.
  const isNeeded = name === 'lives' || places.length === 0;
  const shown = isVerbose ? logs : isNeeded ? logs.slice(end - MOST_LOG_LINES, end) : [];
  return shown.flatMap((line) => paragraph(`log: ${line}`, width));
}

/** The reasons why the baseline file does not cover a cause. */
function reasonsOf(group: Group): readonly string[] {
  const reasons = [...new Set(group.flatMap(({ whyNew }) => whyNew ?? []))];
  const more = reasons.length - MOST_WHY_NEW;
  return more > 0 ? [...reasons.slice(0, MOST_WHY_NEW), `${more} more in the report`] : reasons;
}

const labelled = (label: string, text: string | undefined, width: number): readonly string[] =>
  text === undefined || text === '' ? [] : hanging(pad(`  ${label}: `, LABEL_COLUMNS), text, width);

/** A break inside the quoted name of a test would spoil the pasted command. */
const repeatLine = (command: string): string => `  Repeat: ${withoutControls(command)}`;

function adviceLines(group: Group, options: EntryOptions): readonly string[] {
  const { width, isVerbose, repeatOf } = options;
  const rest = withoutFurtherBugs(group, options);
  const [{ id, excuse, why, tests = [], again, places }] = group;
  const most = isVerbose ? Infinity : MOST_NAMES;
  const otherEndpoints = endpointsOfGroup(rest).filter((name) => !group[0].title.includes(name));
  const isShown = ({ file, line }: CodePlace): boolean => places.some((one) => one.file === file && one.line === line);
  const otherPlaces = rest.flatMap(({ places: [first] }) =>
    first && !isShown(first) ? frameText({ ...first, function: undefined }) : [],
  );
  const [repeat] = repeatsOfGroup(group.flatMap(({ occurrences }) => occurrences));
  const isShort = repeatOf !== undefined && !isVerbose;
  return [
    ...labelled('Also', rest.length > 1 ? firstOf(otherEndpoints, most) : undefined, width),
    ...labelled('Lines', firstOf([...new Set(otherPlaces)], most), width),
    ...reasonsOf(isVerbose ? [group[0]] : group).flatMap((reason) => labelled('New', reason, width)),
    ...labelled(fixLabel(group[0]), fixText(group[0]), width),
    ...labelled('Hint', excuse, width),
    ...labelled('Why', why, width),
    ...tests.flatMap((test) => labelled('Test', test, width)),
    ...labelled('Id', isShort ? undefined : id, width),
    repeatLine(isShort ? repeatOf(id, repeat && printArguments(repeat.rerun, repeat.selection)) : again),
  ];
}

function memberLines(member: FindingWithEvidence, first: FindingWithEvidence, width: number): readonly string[] {
  const { id, title, cure, whyNew, why, again } = member;
  return [
    ...labelled('Also', `${title} [${id}]`, width),
    ...labelled('Line', placeTexts(member)[0], width),
    ...labelled(fixLabel(member), cure === first.cure ? undefined : fixText(member), width),
    ...labelled('New', whyNew, width),
    ...labelled('Why', why, width),
    repeatLine(again),
  ];
}
