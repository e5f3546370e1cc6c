// Stored results for users' programs. The exported schema changes no value that a release has written, so the migration is a step of its own.
import { type ChaosTestResults, resultSchema as migratingSchema, writtenResultSchema } from '@qflow/core';
import { formats as builtIn, type ReportFile, type RunRecord } from '@qflow/report';

/** The Zod schema of `result.json`. It reads the result of every release, and leaves its summary as it was written. */
export const resultSchema = writtenResultSchema;

type WrittenResult = ReturnType<typeof resultSchema.parse>;

/** The result of any release in today's form. @throws ZodError if it is no result */
export const migrateResult = (stored: unknown): ChaosTestResults => migratingSchema.parse(stored);

/** The report formats. Each takes the result of any release. */
export const formats = builtIn.map((format) => ({
  name: format.name,
  render: (result: WrittenResult, earlier?: readonly RunRecord[]): readonly ReportFile[] =>
    format.render(isCurrent(result) ? result : migrateResult(result), earlier),
}));

const isCurrent = (result: WrittenResult): result is ChaosTestResults => 'metrics' in result.summary;
