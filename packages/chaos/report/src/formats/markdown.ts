import {
  type ChaosTestResults,
  type CheckResult,
  type EndpointResult,
  type ExperimentResult,
  type FindingWithEvidence,
  findingsOf,
  type PathResult,
} from '@qflow/core';
import { availabilityRecommendations } from '../analysis/poor-availability.ts';
import { recommendationsOf } from '../analysis/recommendations.ts';
import { resilienceScore } from '../analysis/score.ts';
import { attemptLines, withAttempt } from '../attempts.ts';
import { caseCounts } from '../cases/coverage.ts';
import { endpointCounts, endpointsOfRun, endpointWord, isToldByPath, whyOf } from '../cases/endpoints.ts';
import { pictureOf } from '../cases/text.ts';
import {
  behaviorsSeen,
  detailsOf,
  headlinesIn,
  isOfApplication,
  partsLeftOut,
  shortReasonOf,
  worstFirst,
} from '../details.ts';
import { distributionsOf } from '../distributions.ts';
import { staleAcceptances } from '../findings/acceptances.ts';
import { placesWithCallers } from '../findings/callers.ts';
import { endpointsOfGroup, furtherBugsIn, type Group, groupsOf } from '../findings/groups.ts';
import { adviceText, extentOf, findingCounts, findingsOfRun, levelWords, placeTexts } from '../findings/wording.ts';
import { headline } from '../headline.ts';
import { sourceOf } from '../history/record.ts';
import { earlierCoverageOf } from '../history/tested-paths.ts';
import { withoutControls } from '../markup.ts';
import { patternsForMarkdown } from '../patterns/tables.ts';
import { duration, measured } from '../quantities.ts';
import { responsesOf } from '../responses.ts';
import { harmInAll } from '../story/harm.ts';
import { seenIn, storyOf } from '../story/story.ts';
import { trailOf } from '../story/trail.ts';
import { listed, readable } from '../story/wording.ts';
import { targetTitle } from '../target-title.ts';
import type { ReportFormat } from './format.ts';

/** A page for a pull request, or for the summary of a CI run: GitHub takes up to 1 MiB there. */
export const markdown: ReportFormat = {
  name: 'markdown',
  render: (result) => [{ name: 'report.md', content: page(result) }],
};

/** The rest of the evidence stands in the other files. */
const mostLines = 12;
const longestLine = 500;

const signs = { pass: '✅', fail: '❌', aborted: '🛑', inconclusive: '❔', 'not-runnable': '➖' } as const;

function page(result: ChaosTestResults): string {
  const { run } = result;
  const endpoints = endpointsOfRun(result);
  const details = worstFirst(detailsOf(result));
  const broken = details.filter(
    ({ verdict, cases }) => (verdict === 'fail' && cases === undefined) || verdict === 'aborted',
  );
  const score = resilienceScore(result).value;
  const cases = details.flatMap((detail) => detail.cases ?? []);
  const harm = [...harmInAll(details), ...(cases.length === 0 ? [] : [caseCounts(cases)])];
  const findings = findingsOfRun(result);
  const headlines = headlinesIn(details);

  return [
    `# ${headline(result)}`,
    '',
    `${text(targetTitle(run.target, sourceOf(result.run)))} on ${text(run.environment)}, seed ${run.seed}, ${duration(run.durationMs)}. Done to it: ${harm.length === 0 ? 'nothing' : text(listed(harm))}.${score === null ? '' : ` Resilience: ${score} of 100.`}`,
    '',
    ...section(`Findings: ${findingCounts(findings)}`, groupsOf(findings).map(groupItem)),
    ...broken.flatMap(failure),
    ...section(endpointCounts(endpoints), endpoints.map(endpointItem)),
    ...section('Earlier runs', earlierCoverageOf(result).map(text)),
    ...section('Stale entries', staleAcceptances(result).map(text)),
    `| | experiment | ${headlines.map(({ title }) => `${title} | `).join('')}what came of it |`,
    `| --- | --- | ${'---: | '.repeat(headlines.length)}--- |`,
    ...details.map(
      (detail) =>
        `| ${signs[detail.verdict]} ${detail.verdict} | ${text(detail.id)} | ${headlines.map(({ metric }) => `${text(measured(detail.metrics[metric]))} | `).join('')}${text(resultOf(detail))} |`,
    ),
    '',
    ...patternsForMarkdown(result, text),
    ...section(
      'Responses under faults',
      details
        .filter(isOfApplication)
        .flatMap((detail) =>
          responsesOf(detail).map((one) => `**${text(detail.id)}**, ${text(`${one.fault}: ${one.text}`)}`),
        ),
    ),
    ...section(
      'Resilient behaviours',
      behaviorsSeen(result).map(
        (each) =>
          `${text(each.behavior)}${each.mechanism === '' ? '' : ` (${text(each.mechanism)})`}: ${each.experiments.map(text).join(', ')}`,
      ),
    ),
    ...section(
      'Recommendations',
      details
        .flatMap(availabilityRecommendations)
        .map(({ experiment, what, because }) => `**${text(experiment)}**: ${text(what)} (${text(because)})`),
    ),
    ...section(
      'Repeated on a starved host',
      details.flatMap((detail) =>
        attemptLines(detail).map((line) => `**${text(detail.id)}**, ${text(readable(line))}`),
      ),
    ),
    ...section(
      'Left out',
      partsLeftOut(result).map(
        ({ what, why, experiments }) => `${text(what)}: ${text(why)} (${experiments.map(text).join(', ')})`,
      ),
    ),
    ...section(
      'Measured times',
      detailsOf(result).flatMap((detail) =>
        distributionsOf(detail).map((line) => `**${text(detail.id)}**, ${text(line.kind)}: ${text(line.text)}`),
      ),
    ),
  ]
    .join('\n')
    .replace(/\n+$/, '\n');
}

const resultOf = (detail: ExperimentResult): string =>
  withAttempt(
    detail,
    readable(
      detail.verdict === 'pass' && detail.underFaults ? `${detail.reason} (${shortReasonOf(detail)})` : detail.reason,
    ),
  );

const section = (title: string, entries: readonly string[]): readonly string[] =>
  entries.length === 0 ? [] : [`## ${title}`, '', ...entries.map((entry) => `- ${entry}`), ''];

const outcomeText = (one: EndpointResult | PathResult): string =>
  `${endpointWord(one)}${whyOf(one) === undefined ? '' : text(`: ${whyOf(one)}. ${one.fix ?? ''}`.trimEnd())}`;

const endpointItem = (one: EndpointResult): string =>
  [
    `${code(one.name)}: ${isToldByPath(one) ? endpointWord(one) : outcomeText(one)}`,
    ...(one.paths ?? []).map((path) => `path ${code(path.id)} (${text(path.effect)}): ${outcomeText(path)}`),
  ].join('\n  - ');

function groupItem(group: Group): string {
  const [first, ...others] = group;
  if (others.length === 0) return findingItem(first);
  const further = furtherBugsIn(group).map(([finding]) => finding);
  const rest = others.filter((one) => !further.includes(one));
  const folded = [
    `  <details><summary>${rest.length} more with this cause</summary>`,
    '',
    ...rest.map((one) => memberItem(one)),
    '',
    '  </details>',
    '',
  ];
  return [
    findingItem(first, [`${group.length} findings, in ${endpointsOfGroup(group).map(code).join(', ')}`]),
    '',
    ...further.map((one) =>
      memberItem(one, [
        ...placeTexts(one)
          .slice(0, 1)
          .map((place) => `At ${code(place)}.`),
        text(adviceText(one) ?? ''),
      ]),
    ),
    ...(further.length > 0 ? [''] : []),
    ...(rest.length > 0 ? folded : []),
  ].join('\n');
}

function memberItem({ id, title, whyNew, why, again }: FindingWithEvidence, details: readonly string[] = []): string {
  const head = text(`${title}${why ? ` (why: ${why})` : ''}.${whyNew ? ` New: ${whyNew}` : ''}`);
  return [`  - ${code(id)}: ${head}`, ...details, `Again: ${code(again)}`].join(' ');
}

function findingItem(finding: FindingWithEvidence, reach: readonly string[] = []): string {
  const { id, status, level, title, summary, whyNew, why, excuse, again } = finding;
  const [{ check }] = finding.occurrences;
  const [ofCase] = findingsOf(check);
  const head = [
    `**${levelWords[level]}: ${text(title)}** (${status}, ${code(id)}, in ${text(extentOf(finding))})`,
    ...reach,
    ...(whyNew === undefined ? [] : [`New: ${text(whyNew)}`]),
    text(`${check.name}: ${readable(summary)}${why === undefined ? '' : ` (why: ${why})`}`),
  ];
  // The failures of timed faults have their stories below.
  if (status === 'accepted' || (status === 'new' && ofCase === undefined)) return head.join('\n  - ');
  const lines = [
    ...head,
    ...placesWithCallers(finding).map((place) => `At ${code(place)}`),
    ...(finding.tests ?? []).map((test) => `Test: ${code(test)}`),
    ...Object.values(trailOf(check)).flat().map(code),
    ...[adviceText(finding), excuse].flatMap((line) => (line === undefined ? [] : text(line))),
    `Again: ${code(again)}`,
  ];
  // Four more spaces keep a line from closing the fence.
  const picture =
    ofCase === undefined ? [] : ['', '  ```text', ...pictureOf(ofCase).map((line) => `      ${line}`), '  ```'];
  return [lines.join('\n  - '), ...picture].join('\n');
}

/** A failure as a story, what to do about it, and its evidence one click away. */
function failure(detail: ExperimentResult): readonly string[] {
  const { done, seen, after, breaches } = storyOf(detail);
  const trail = (check: Pick<CheckResult, 'evidence'> = { evidence: [] }): readonly string[] => {
    const { requests, logs } = trailOf(check);
    return [...requests, ...logs].map((line) => `  - ${code(line)}`);
  };
  return [
    `## ${signs[detail.verdict]} ${text(detail.id)}`,
    '',
    `- **Done:** ${text(done)}`,
    `- **Seen:** ${text(seen)}`,
    ...trail(breaches[0]?.check),
    ...breaches
      .slice(1)
      .flatMap((breach) => [
        `- **Also ${text(breach.check.name)}:** ${text(seenIn(breach, detail))}`,
        ...trail(breach.check),
      ]),
    ...(after === '' ? [] : [`- **After:** ${text(after)}`]),
    ...recommendationsOf(detail).map(
      ({ what, because }) => `- **To do:** ${text(what)}${breaches.length > 1 ? ` (${text(because)})` : ''}`,
    ),
    '',
    ...breaches.flatMap(({ check }) => evidence(check)),
    `Again: ${code(detail.replay)}`,
    '',
  ];
}

function evidence({ name, reason, evidence: all }: CheckResult): readonly string[] {
  const more = all.length - mostLines;
  return [
    `<details><summary>${text(name)}</summary>`,
    '',
    text(reason ?? ''),
    '',
    ...all.slice(0, mostLines).map((each) => {
      const line = JSON.stringify(each) ?? '';
      return `- ${code(line.length > longestLine ? `${line.slice(0, longestLine)}…` : line)}`;
    }),
    ...(more > 0 ? [`- and ${more} more in result.json`] : []),
    '',
    '</details>',
    '',
  ];
}

/** Text from outside cannot open a tag, end a table cell or begin other markup. */
const text = (value: string): string =>
  withoutControls(value)
    .replace(/[\r\n]+/g, ' ')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replace(/[\\`*_[\]|#!]/g, (character) => `\\${character}`);

/** Code in place, fenced by more backticks than it contains. Markdown reads neither tags nor escapes there. */
function code(value: string): string {
  const inner = withoutControls(value).replace(/[\r\n]+/g, ' ');
  const longest = Math.max(0, ...(inner.match(/`+/g) ?? []).map((run) => run.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence} ${inner} ${fence}`;
}
