import { type ChaosTestResults, type Frame, findingsOf } from '@qflow/core';
import { partialEndpointLines } from '../cases/endpoints.ts';
import { partialLineOf } from '../cases/overview.ts';
import { fit } from '../console/width.ts';
import { detailsOf } from '../details.ts';
import { bugsOf, type Group } from '../findings/groups.ts';
import { adviceText, findingsOfRun, frameText, levelWords } from '../findings/wording.ts';
import type { ReportFormat } from './format.ts';

/** SARIF 2.1.0, which puts findings on their lines in a pull request. It holds no value of a row or a request. */
export const sarif: ReportFormat = {
  name: 'sarif',
  render: (result) => [{ name: 'report.sarif', content: `${JSON.stringify(logOf(result), undefined, 2)}\n` }],
};

/** GitHub's limit, in characters. */
const LONGEST_DESCRIPTION = 1024;
/** Stands in for the configuration file of a run that has none. */
const PROJECT_FILE = 'package.json';
const HELP =
  'To repeat a finding, run the command after "Again" in its message. The report.html of the run has the evidence. To accept a finding, add its id to "accept", or update the baseline file.';

function logOf(result: ChaosTestResults) {
  // GitHub ignores suppressions, and would show an accepted finding again.
  const findings = findingsOfRun(result).filter(({ status }) => status !== 'accepted');
  const meanings = new Map(findings.map(({ check, occurrences }) => [check, occurrences[0].check.meaning || check]));
  const rules = [...meanings].map(([id, text]) => ruleOf(id, text));
  const isComplete = detailsOf(result).every(({ verdict }) => verdict !== 'aborted' && verdict !== 'inconclusive');
  const partial = [partialLineOf(result) ?? [], partialEndpointLines(result.endpoints)].flat();
  const notifications = partial.length > 0 && {
    toolExecutionNotifications: partial.map((line) => ({ level: 'warning', message: messageOf([line]) })),
  };
  return {
    $schema: 'https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: 'Qflow Chaos', version: result.version, rules } },
        invocations: [{ executionSuccessful: isComplete, ...notifications }],
        results: bugsOf(findings).map((bug) => resultOf(bug, result.run.audit?.config)),
      },
    ],
  };
}

/** GitHub requires all three texts. */
const ruleOf = (id: string, meaning: string) => ({
  id,
  shortDescription: descriptionOf(meaning),
  fullDescription: descriptionOf(`The check "${id}" of Qflow Chaos: ${meaning}`),
  help: { text: withDoubledBraces(`${meaning}\n\n${HELP}`) },
});

/** A single brace would belong to a placeholder (SARIF 2.1.0, section 3.11.5). */
const withDoubledBraces = (text: string): string => text.replace(/[{}]/g, '$&$&');

/** The cut comes first and leaves room for the second braces, so that it splits no pair. */
function descriptionOf(text: string) {
  const braces = withDoubledBraces(text).length - text.length;
  return { text: withDoubledBraces(fit(text, LONGEST_DESCRIPTION - Math.min(braces, LONGEST_DESCRIPTION / 2))) };
}

/** One alert for all findings with one cause. */
function resultOf(bug: Group, config = PROJECT_FILE) {
  const [finding, ...others] = bug;
  const { id, status, check, consequence, level, title, whyNew, excuse, again, experiments, places, fix } = finding;
  // The alert of a race stands on its write, so the check before it comes last.
  const checksLast = places.toSorted((one, other) => Number(one.isCheck ?? 0) - Number(other.isCheck ?? 0));
  const located = checksLast.flatMap((place) => describedLocation(place, place.call ?? frameText(place)));
  const changes = (fix?.changes ?? []).flatMap((change) => describedLocation(change, `Fix (tried): ${change.code}`));
  // A pull request shows only the alerts on its own lines.
  const changed = bug
    .flatMap((one) => one.places)
    .flatMap((place) => (place.changed ? describedLocation(place.changed, place.call ?? frameText(place)) : []));
  // GitHub drops a result without a location, so the configuration stands in for an unknown line.
  const [first = locationOf(config), ...related] = [...changed.slice(0, 1), ...located];
  const [fingerprint = id] = bug.map((one) => one.id).sort();
  // The advice of other checks may quote their evidence.
  const cure = findingsOf(finding.occurrences[0].check).length > 0 ? adviceText(finding) : undefined;
  return {
    ruleId: check,
    level: status === 'new' ? 'error' : 'warning',
    message: messageOf([
      `${levelWords[level]}: ${title}.`,
      whyNew && `New: ${whyNew}`,
      cure,
      excuse,
      `Finding: ${id}`,
      ...others.map((one) => `Also: ${one.title} (${one.id})`),
      `Again: ${again}`,
    ]),
    locations: [first],
    relatedLocations: [...related, ...changes].map((location, place) => ({ id: place + 1, ...location })),
    // GitHub reads only the first. Without it, upload-sarif hashes the line, and all findings of a check there become one alert.
    partialFingerprints: { primaryLocationLineHash: fingerprint, 'finding/v1': fingerprint },
    properties: { consequence, level, experiments, ...(fix && { fix }) },
  };
}

/** None for a file outside the repository. */
const describedLocation = ({ file, line }: Frame, text: string) =>
  file === undefined || file.startsWith('/') ? [] : [{ ...locationOf(file, line), message: messageOf([text]) }];

/** Square brackets would begin a link. */
const messageOf = (lines: readonly (string | undefined)[]) => ({
  text: withDoubledBraces(lines.filter(Boolean).join('\n')).replace(/[[\]]/g, '\\$&'),
});

const locationOf = (file: string, startLine = 1) => ({
  physicalLocation: {
    artifactLocation: {
      uri: `${file.startsWith('/') ? 'file://' : ''}${file.split('/').map(encodeURIComponent).join('/')}`,
    },
    // GitHub requires all four, and the length of the line is unknown. An end on the next line would need that in the diff too.
    region: { startLine, startColumn: 1, endLine: startLine, endColumn: 2 },
  },
});
