import { inspect } from 'node:util';
import type { Internal } from '../hooks/wrap.ts';
import { summaryOf } from '../runners/progress.ts';
import { tell } from '../tool/channel.ts';
import type { Outcome } from './offer.ts';

/** Tells the tool of an error that a call of a case has thrown, unless that is a refusal. */
export function reported(error: Internal, outcome: Outcome): Outcome {
  if (outcome.status >= 500)
    tell('error', { stack: String(error?.stack ?? inspect(error)), summary: summaryOf(error), isFatal: false });
  return outcome;
}
