import type { ChaosTestResults, ExperimentResult } from '@qflow/core';
import { categoriesOf } from '@qflow/core';
import { attemptLines } from '../attempts.ts';
import { partialEndpointLines } from '../cases/endpoints.ts';
import { isInPart, partialLineOf } from '../cases/overview.ts';
import { escapeMarkup, withoutControls } from '../markup.ts';
import { remarksOf } from '../remarks.ts';
import { trailOf } from '../story/trail.ts';
import type { ReportFormat } from './format.ts';

/**
 * JUnit XML, for the test view of a CI server: a suite per category, a case per experiment. Only what the strictest reader
 * allows, the schema of Jenkins' xUnit plugin: it counts what was skipped for each suite, and not for all of them.
 */
export const junit: ReportFormat = {
  name: 'junit',
  render: (result) => [{ name: 'junit.xml', content: document(result) }],
};

function document(result: ChaosTestResults): string {
  const suites = categoriesOf(result).filter((category) => category.totalTests > 0);
  const { totalTests, failed, aborted } = result.summary;
  const partial = partialLineOf(result);
  const partialOf = (detail: ExperimentResult) => (isInPart(detail) && detail.verdict === 'pass' ? partial : undefined);

  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="qflow-chaos" tests="${totalTests}" failures="${failed}" errors="${aborted}" time="${seconds(result.run.durationMs)}">`,
    ...suites.flatMap((category) => [
      `  <testsuite name="${escapeMarkup(category.category)}" tests="${category.totalTests}" failures="${category.failed}" errors="${category.aborted}" skipped="${category.inconclusive + category.notRunnable + category.details.filter(partialOf).length}" time="${seconds(category.executionTime)}" timestamp="${escapeMarkup(result.run.startedAt)}">`,
      ...category.details.map((detail) => testCase(detail, partialOf(detail))),
      '  </testsuite>',
    ]),
    '</testsuites>',
    '',
  ].join('\n');
}

function testCase(detail: ExperimentResult, partial: string | undefined): string {
  const [suite = detail.id, name = detail.id] = detail.id.split('/');
  const opening = `    <testcase classname="${escapeMarkup(suite)}" name="${escapeMarkup(name)}" time="${seconds(detail.durationMs)}"`;
  const parts = [outcomeOf(detail, partial), outputOf(detail)].flatMap((part) =>
    part === null ? [] : `      ${part}\n`,
  );
  return parts.length === 0 ? `${opening}/>` : `${opening}>\n${parts.join('')}    </testcase>`;
}

/** Attempts, warnings, accepted failures and partial endpoints stand in the output of their case, which no reader counts as a failure. */
function outputOf(detail: ExperimentResult): string | null {
  const remarks = remarksOf(detail).flatMap(({ kind, text, check }) => [`${kind} ${text}`, ...trailOf(check).requests]);
  const lines = [...attemptLines(detail), ...remarks, ...partialEndpointLines(detail.endpoints)];
  return lines.length === 0 ? null : `<system-out>${escapeMarkup(withoutControls(lines.join('\n')))}</system-out>`;
}

/** JUnit knows no "inconclusive" and no "partial": they stand as skipped, with their reason, so that they are never counted as passed. */
function outcomeOf(detail: ExperimentResult, partial: string | undefined): string | null {
  const reason = escapeMarkup(detail.reason);
  switch (detail.verdict) {
    case 'pass':
      return partial === undefined ? null : `<skipped message="${escapeMarkup(partial)}"/>`;
    case 'fail':
      return `<failure message="${reason}">${escapeMarkup(evidenceOf(detail))}</failure>`;
    case 'aborted':
      return `<error message="${reason}">${escapeMarkup(evidenceOf(detail))}</error>`;
    case 'inconclusive':
    case 'not-runnable':
      return `<skipped message="${escapeMarkup(detail.verdict)}: ${reason}"/>`;
  }
}

function evidenceOf(detail: ExperimentResult): string {
  const failed = detail.checks.filter((check) => check.verdict === 'fail');
  const checks = failed.flatMap((check) => [
    `${check.name}: ${check.reason ?? ''}`,
    ...check.evidence.map((evidence) => JSON.stringify(evidence)),
  ]);
  const residue = detail.residue.map((finding) => `left behind: ${finding.what} (${finding.remedy})`);
  return withoutControls([...checks, ...residue, `replay: ${detail.replay}`].join('\n'));
}

const seconds = (milliseconds: number): string => (milliseconds / 1000).toFixed(3);
