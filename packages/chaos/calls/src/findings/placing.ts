import type { RecordedFinding } from './checks.ts';
import { diagnose, withoutNoise } from './diagnosis.ts';
import type { Locator } from './locator.ts';
import type { Occurrence } from './occurrence.ts';
import { isRace } from './occurrence.ts';

/** The parts of a finding that follow from its places in the code, and from an error that the application has logged meanwhile. */
export async function placed(occurrence: Occurrence, finding: RecordedFinding, locator: Locator) {
  const { rule } = occurrence.violation;
  const hasOwnError = rule === 'crash' || (isRace(occurrence) && rule === 'error-in-race');
  const thrown = hasOwnError ? await locator.errorBetween(finding.time, finding.until) : undefined;
  // The error of a failed call is thrown in the driver's wrapper, and the call has a better place.
  const isOfCall = occurrence.steps.some(({ call }) => call?.outcome === 'error' || call?.outcome === 'broken');
  const places = [...(isOfCall ? [] : (thrown?.places ?? [])), ...(await locator.placesOf(withoutNoise(occurrence)))];
  const summary = `${finding.summary}${thrown?.error && rule !== 'crash' && !isOfCall ? `, and the log has an uncaught ${thrown.error}` : ''}`;
  return { ...diagnose(occurrence, thrown?.error, places), summary, places };
}
