import { clientsOf } from '../../cluster/calls.ts';
import { absent, type Finding, notObserved, present, time } from './finding.ts';
import { gapsIn, hasFailed, isFullLoad, lengthOf, startedIn, type Traffic, usualGapMs, within } from './traffic.ts';

const MIN_PAUSE_MS = 400;
const MIN_FAILURES = 15;

/** A breaker is open when calls stop abruptly after failures, while the caller goes on responding to its clients. */
export function circuitBreaker(traffic: Traffic): Finding | null {
  const { under, protocol, calls, requests, baseline } = traffic;
  const [window] = traffic.windows;
  // Under silence a full pool stops the calls too, and under 429 Retry-After does.
  if (under !== 'error' && under !== 'down') return null;
  if (!clientsOf(protocol)?.connectsOnDemand) return notObserved('a client that waits to reconnect looks the same');

  const usualMs = usualGapMs(baseline, calls);
  const failed = startedIn(window, calls).filter(hasFailed);
  const gaps = gapsIn(window, failed);
  const place = gaps.findIndex((gap) => lengthOf(gap) >= Math.max(MIN_PAUSE_MS, 6 * usualMs));
  const pause = gaps[place];
  if (pause === undefined) {
    const failures = failed.length;
    return failures >= MIN_FAILURES && usualGapMs(window, failed) <= 1.5 * usualMs
      ? absent(`did not open in ${failures} failures over ${time(lengthOf(window))}`, failures, { failures })
      : notObserved('too few calls failed');
  }

  // Exponential backoff widens its gaps step by step.
  const isAbrupt = place > 0 && lengthOf(pause) >= 4 * lengthOf(gaps[place - 1]!);
  const handled = within(pause, requests);
  if (!isAbrupt || !isFullLoad(traffic, handled)) return notObserved('the calls paused, which backoff explains too');
  const next = calls.find(({ fromMs }) => fromMs > pause.fromMs);
  const openMs = Math.round((next?.fromMs ?? traffic.endMs) - pause.fromMs);
  return present(`opened after ${place + 1} failures, for ${next ? '' : 'at least '}${time(openMs)}`, place + 1, {
    failures: place + 1,
    [next ? 'openMs' : 'openAtLeastMs']: openMs,
  });
}
