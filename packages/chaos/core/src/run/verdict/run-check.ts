import type { Checker, History, Verdict } from '@qflow/checkers';

/**
 * Runs a check and validates its result: a check in plain JavaScript can return anything.
 * @throws TypeError when the result is no verdict, and any error of the check itself
 */
export function runCheck(checker: Checker, history: History): Verdict {
  const result: unknown = checker.check(history);
  if (result instanceof Promise) {
    // An unhandled rejection would end the process in the middle of a fault.
    result.catch(() => undefined);
    throw new TypeError('it returned a promise; a check must return its verdict synchronously');
  }
  const { verdict, reason = 'the check gave no reason', evidence, measured, decided, category } = Object(result);
  if (verdict === 'pass') return { verdict, measured: evidenceOf(measured) };
  if (verdict === 'fail')
    return {
      verdict,
      reason: String(reason),
      evidence: evidenceOf(evidence),
      ...(category === 'liveness' && { category }),
    };
  if (verdict === 'inconclusive')
    return { verdict, reason: String(reason), ...(Number.isInteger(decided?.events) && { decided }) };
  const shown = JSON.stringify(result)?.slice(0, 80) ?? typeof result;
  throw new TypeError(`it returned ${shown}; return pass(), fail(reason, evidence) or inconclusive(reason)`);
}

/** A failure counts even where its evidence is missing or is no list of objects. */
const evidenceOf = (given: unknown): Record<string, unknown>[] =>
  [given ?? []].flat().map((value) => (Object(value) === value && !Array.isArray(value) ? Object(value) : { value }));
