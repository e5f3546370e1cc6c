import { absent, agree, type Finding, median, notObserved, present, time, typical } from './finding.ts';
import { lengthOf, promptMs, startedIn, type TimedCall, type Traffic, within } from './traffic.ts';

/** How long the caller waits for a silent dependency. */
export function timeout(traffic: Traffic): Finding | null {
  if (traffic.under !== 'silent') return null;
  const [setups, calls] = [true, false].map((wanted) => traffic.calls.filter(({ isSetup }) => isSetup === wanted));
  const found = ofCalls(traffic, calls!);
  const connectsMs = abandonedAfterMs(traffic, setups!);
  if (connectsMs.length === 0) return found;
  const figures = { ...found.figures, connectTimeoutMs: median(connectsMs) };
  return { ...found, summary: `${found.summary}; ${typical(connectsMs)} to connect`, figures };
}

function abandonedAfterMs({ windows, requests, clientTimeoutMs }: Traffic, calls: readonly TimedCall[]): number[] {
  const timedOut = requests.filter((request) => lengthOf(request) >= 0.98 * clientTimeoutMs);
  return (
    windows
      .flatMap((window) => within(window, calls))
      .filter(({ outcome }) => outcome === 'abandoned')
      // A pipeline goes down with its oldest call.
      .filter((call, place, all) => place === 0 || Math.abs(call.toMs - all[place - 1]!.toMs) > 1)
      .map(lengthOf)
      // A caller that passes on its client's cancellation has shown no timeout of its own.
      .filter((waitMs) => timedOut.length === 0 || Math.abs(waitMs - clientTimeoutMs) > 0.05 * clientTimeoutMs)
  );
}

function ofCalls(traffic: Traffic, calls: readonly TimedCall[]): Finding {
  const [window] = traffic.windows;
  const waitsMs = startedIn(window, calls).map(({ fromMs, toMs }) => Math.min(toMs, window.toMs) - fromMs);
  const longestMs = Math.max(0, ...waitsMs);
  const closedMs = abandonedAfterMs(traffic, calls);
  if (closedMs.length > 0) {
    const others = longestMs > 1.5 * Math.max(...closedMs) ? `, but other calls waited ${time(longestMs)}` : '';
    return present(`${typical(closedMs)}${others}`, closedMs.length, { timeoutMs: median(closedMs) });
  }
  return waitsMs.length === 0 ? notObserved('no call began during the fault') : ofResponses(traffic, longestMs);
}

/** Many libraries give up on a call and leave its connection open. That shows in the caller's own responses alone. */
function ofResponses(traffic: Traffic, openMs: number): Finding {
  const [window] = traffic.windows;
  const leastMs = promptMs(traffic);
  const slow = startedIn(window, traffic.requests).filter((request) => lengthOf(request) > leastMs);
  const endedMs = within(window, slow)
    .map(lengthOf)
    .filter((ms) => ms < 0.98 * traffic.clientTimeoutMs);
  const longestMs = Math.max(0, ...slow.map(({ fromMs, toMs }) => Math.min(toMs, window.toMs) - fromMs));

  if (endedMs.length >= 3 && agree(endedMs) && longestMs < 1.5 * median(endedMs) + leastMs) {
    const summary = `responds after ${typical(endedMs)}, and leaves the call open`;
    return present(summary, endedMs.length, { respondsAfterMs: median(endedMs) });
  }
  const waitedMs = Math.round(Math.min(longestMs, openMs));
  return waitedMs >= 900 && waitedMs > 1.5 * Math.max(0, ...endedMs)
    ? absent(`none within ${time(waitedMs)}`, slow.length, { waitedMs })
    : notObserved(`a call stayed open for ${time(openMs)}, and no response shows whether the caller waited`);
}
