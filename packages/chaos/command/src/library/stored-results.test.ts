import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formats, migrateResult, resultSchema } from '../index.ts';

const stored = JSON.parse(readFileSync(new URL('../../../report/fixtures/result.json', import.meta.url), 'utf8'));

test("the exported schema keeps the summary of an earlier release, and the migration gives today's", () => {
  expect(resultSchema.parse(stored).summary).toEqual(stored.summary);
  expect(migrateResult(stored).summary).toMatchObject({ mttr: 412, availability: 85.7 });
  expect(resultSchema.parse(migrateResult(stored))).toEqual(migrateResult(stored));
});

test.each(formats)('$name renders the result of an earlier release like its migration', ({ render }) => {
  expect(render(resultSchema.parse(stored))).toEqual(render(migrateResult(stored)));
});
