import { type ChaosTestResults, type FindingWithEvidence, findingsOf } from '@qflow/core';
import { detailsOf } from '../details.ts';
import { consequenceWords, findingsOfRun, frameText } from '../findings/wording.ts';
import type { ReportFormat } from './format.ts';

/** SARIF 2.1.0, which puts findings on their lines in a pull request. It holds no value of a row or a request. */
export const sarif: ReportFormat = {
  name: 'sarif',
  render: (result) => [{ name: 'report.sarif', content: `${JSON.stringify(logOf(result), undefined, 2)}\n` }],
};

function logOf(result: ChaosTestResults) {
  // GitHub ignores suppressions, and would show an accepted finding again.
  const findings = findingsOfRun(result).filter(({ status }) => status !== 'accepted');
  const meanings = new Map(findings.map(({ check, occurrences }) => [check, occurrences[0].check.meaning ?? check]));
  const rules = [...meanings].map(([id, text]) => ({ id, shortDescription: { text } }));
  const isComplete = detailsOf(result).every(({ verdict }) => verdict !== 'aborted' && verdict !== 'inconclusive');
  return {
    $schema: 'https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: 'Qflow Chaos', version: result.version, rules } },
        invocations: [{ executionSuccessful: isComplete }],
        results: findings.map((finding) => resultOf(finding, result.run.audit?.config)),
      },
    ],
  };
}

function resultOf(finding: FindingWithEvidence, config: string | undefined) {
  const { id, status, check, consequence, title, excuse, again, experiments, places } = finding;
  const located = places.flatMap((place) =>
    place.file === undefined || place.file.startsWith('/')
      ? []
      : { ...locationOf(place.file, place.line), message: messageOf([place.call ?? frameText(place)]) },
  );
  // GitHub drops a result without a location, so the configuration stands in for an unknown line.
  const [first = config && locationOf(config), ...related] = located;
  // The advice of other checks may quote their evidence.
  const cure = findingsOf(finding.occurrences[0].check)[0]?.cure;
  return {
    ruleId: check,
    level: status === 'new' ? 'error' : 'warning',
    message: messageOf([
      `${consequenceWords[consequence]}: ${title}.`,
      cure,
      excuse,
      `Finding: ${id}`,
      `Again: ${again}`,
    ]),
    locations: first ? [first] : [],
    relatedLocations: related.map((location, place) => ({ id: place + 1, ...location })),
    partialFingerprints: { 'finding/v1': id },
    properties: { consequence, experiments },
  };
}

/** Square brackets would begin a link. */
const messageOf = (lines: readonly (string | undefined)[]) => ({
  text: lines.filter(Boolean).join('\n').replace(/[[\]]/g, '\\$&'),
});

const locationOf = (file: string, startLine = 1) => ({
  physicalLocation: {
    artifactLocation: {
      uri: `${file.startsWith('/') ? 'file://' : ''}${file.split('/').map(encodeURIComponent).join('/')}`,
    },
    region: { startLine },
  },
});
