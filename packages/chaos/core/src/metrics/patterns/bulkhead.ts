import { groupBy } from '../../groups.ts';
import { absent, type Finding, notObserved, present } from './finding.ts';
import { isDecoded, isFullLoad, lengthOf, promptMs, startedIn, type Traffic, usualGapMs, within } from './traffic.ts';

const MIN_PLATEAU_MS = 200;

/** A limit on concurrent calls shows as a plateau: requests keep coming to the caller, and no further call starts. */
export function bulkhead(traffic: Traffic): Finding | null {
  const { under, requests, baseline } = traffic;
  const [window] = traffic.windows;
  if (under !== 'silent') return null;
  if (!isDecoded(traffic)) return notObserved('the calls are encrypted, or of an unknown protocol');

  const leastMs = promptMs(traffic);
  const calls = traffic.calls.filter(
    (call) =>
      call.fromMs < window.toMs &&
      call.toMs > (call.outcome === 'ok' ? window.toMs : window.fromMs) &&
      lengthOf(call) > leastMs,
  );
  const slow = startedIn(window, requests).filter((request) => lengthOf(request) > leastMs);
  // Much shorter waits than those of the first requests come from the machine.
  const firstMs = Math.max(...slow.slice(0, 4).map(lengthOf));
  const waiting = slow.filter((request) => lengthOf(request) >= firstMs / 2);
  // From the first timeout on, the timeout or a breaker bounds the calls as well.
  const toMs = Math.min(window.toMs, ...[...calls, ...waiting].map((span) => span.toMs));
  const held = calls.filter(({ fromMs }) => fromMs < toMs);
  const { length: concurrent } = held;
  if (concurrent === 0) return notObserved('no call waited long enough');

  const plateau = { fromMs: held.at(-1)!.fromMs, toMs };
  if (lengthOf(plateau) < Math.max(MIN_PLATEAU_MS, 4 * usualGapMs(baseline, traffic.calls))) {
    return concurrent < 3
      ? notObserved('too few calls overlapped')
      : absent(`no limit below ${concurrent} calls at once`, concurrent, { concurrent });
  }
  const arrived = startedIn(plateau, requests);
  const handled = within(plateau, requests);
  // A caller that the machine held up starts no call either, but catches up afterwards.
  const isKept = handled.length >= 3 || calls.filter((call) => call.toMs >= window.toMs).length <= concurrent;
  if (!isKept || !isFullLoad(traffic, arrived) || !waiting.some(({ fromMs }) => fromMs <= plateau.fromMs)) {
    return notObserved(`${concurrent} at once, and no sign that more calls were due`);
  }
  const served = [...groupBy(arrived, ({ f }) => f)]
    .filter(
      ([, all]) =>
        within(window, all).filter((one) => one.isServed && lengthOf(one) <= leastMs).length >= 0.8 * all.length,
    )
    .map(([name]) => name);
  const others = served.length === 0 ? 'other requests waited or failed' : `${served.join(' and ')} still served`;
  return present(`at most ${concurrent} at once; ${others}`, arrived.length, { limit: concurrent });
}
