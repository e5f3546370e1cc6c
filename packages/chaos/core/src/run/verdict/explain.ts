import type { Checker, Evidence } from '@qflow/checkers';
import { pickBy } from 'es-toolkit/object';
import { type CheckResult, checkResultSchema } from '../../result/result.ts';

/** The part of a check that reports show. */
export type Explanation = Pick<Checker, 'name' | 'meaning' | 'category' | 'severity' | 'advice' | 'timing' | 'sizing'>;

/** Copies each check's explanation into its result, so that a report needs neither the check nor its plugin. */
export const explained = (results: readonly CheckResult[], checks: readonly Explanation[]): CheckResult[] =>
  results.map((result) => {
    const check = checks.find(({ name }) => name === result.name);
    if (check === undefined) return result;
    const { meaning, timing, sizing, severity, category = timing || sizing ? 'performance' : undefined } = check;
    const ofFailure = result.verdict === 'fail' ? { severity, advice: result.advice ?? adviceOf(check, result) } : {};
    return { ...result, ...validOnly({ meaning, category: result.category ?? category, ...ofFailure }) };
  });

function adviceOf({ advice }: Explanation, { evidence }: CheckResult): string | undefined {
  try {
    return typeof advice === 'function' ? advice(evidence as Evidence[]) : advice;
  } catch {
    // The failure stands without advice.
    return undefined;
  }
}

/** An untyped check may state anything, and a result that breaks its schema is not written. */
const validOnly = (fields: Partial<CheckResult>): Partial<CheckResult> =>
  pickBy(fields, (value, key) => value !== undefined && checkResultSchema.shape[key].safeParse(value).success);
