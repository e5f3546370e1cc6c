import { type ChaosTestResults, resultSchema } from '@qflow/core';
import { analysisOf } from '../analysis/analysis.ts';
import type { ReportFormat } from './format.ts';

/** The text of `result.json`. Throws the schema's error when the result breaks it: a document that no reader could trust is not written. */
export const printResult = (result: ChaosTestResults): string =>
  `${JSON.stringify(resultSchema.parse({ ...result, analysis: analysisOf(result) }), undefined, 2)}\n`;

/** The result itself. */
export const json: ReportFormat = {
  name: 'json',
  render: (result) => [{ name: 'result.json', content: printResult(result) }],
};

/** The published schema of `result.json`, as JSON Schema 2020-12. */
export function resultJsonSchema(): object {
  return { title: 'Result of a Qflow Chaos run', ...resultSchema.toJSONSchema() };
}
