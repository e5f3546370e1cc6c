import type { Attempt } from '../cases/case.ts';
import type { Violation } from '../cases/violation.ts';
import type { CaseLog } from '../instruments/harness/case-log.ts';
import { isFailure, isFinding } from '../judge/levels.ts';
import { withoutNoise } from './diagnosis.ts';
import type { Locator } from './locator.ts';
import type { Occurrence } from './occurrence.ts';
import { occurrenceOf } from './occurrence.ts';

const ONLY_IN_TESTS = 'only tests run it inside the request, as with a job that production gives to a queue';

/** The attempt without the violations that are no findings: stamps, and those that the application's source rules out. */
export async function screened(
  attempt: Attempt,
  one: Omit<Occurrence, 'violation' | 'steps'>,
  locator: Locator,
  log: CaseLog,
): Promise<Attempt> {
  const violations: Violation[] = [];
  for (const violation of attempt.violations.filter(isFinding)) {
    const occurrence = occurrenceOf(one, attempt, violation);
    if (violation.rule === 'unsorted-locks' && (await locator.sortsBefore(occurrence))) continue;
    const place = isFailure(violation) ? await locator.switchForTestsIn(withoutNoise(occurrence)) : undefined;
    if (place === undefined) violations.push(violation);
    else log.leaveOut(`the work that ${place.file}:${place.line} starts`, ONLY_IN_TESTS);
  }
  return { ...attempt, violations };
}
