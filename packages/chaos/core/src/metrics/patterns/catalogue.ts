import type { History } from '@qflow/checkers';
import { recordedLinks } from '../../history/link-traffic.ts';
import type { PatternFinding } from '../../result/pattern.ts';
import type { Measured, Span } from '../measured.ts';
import { bulkhead } from './bulkhead.ts';
import { circuitBreaker } from './circuit-breaker.ts';
import { fallback } from './fallback.ts';
import { faultWindows } from './fault-windows.ts';
import { notObserved } from './finding.ts';
import { retries } from './retries.ts';
import { timeout } from './timeout.ts';
import { hasFailed, startedIn, type TimedCall, type Traffic } from './traffic.ts';

/** Each returns null under a fault that cannot show its pattern. */
const patterns = [
  ['timeout', timeout],
  ['retries', retries],
  ['circuit-breaker', circuitBreaker],
  ['bulkhead', bulkhead],
  ['fallback', fallback],
] as const;

const MAX_LAG_MS = 1_000;
const NEVER = Number.POSITIVE_INFINITY;

/** The resilience patterns of each caller of the dependency that failed in this experiment. */
export function patternsOf(
  history: History,
  run: Measured,
  startNs: number,
  clientTimeoutMs: number,
): PatternFinding[] {
  const atMs = (timeNs: number | null): number => (timeNs === null ? NEVER : (timeNs - startNs) / 1e6);
  const baseline = run.phases.get('baseline');

  return recordedLinks(history).flatMap((link) => {
    const fault = faultWindows(history, link, atMs);
    const [first, ...later] = fault?.windows ?? [];
    if (!fault || !first || !baseline || link.protocol === null) return [];
    const { under } = fault;
    // Final reads repeat earlier requests, which would look like retries.
    const endMs = Math.min(run.phases.get('final-reads')?.fromMs ?? run.endMs, atMs(link.fullAtNs));
    const calls = link.calls
      .map((call) => ({ ...call, fromMs: atMs(call.startNs), toMs: atMs(call.endNs) }))
      .filter(({ fromMs }) => fromMs < endMs);
    const requests = run.operations
      .filter(({ node }) => node === link.from)
      .map(({ f, isServed, isEmpty = false, dueMs, endedMs }) => ({
        f,
        isServed,
        isEmpty,
        fromMs: dueMs,
        toMs: endedMs ?? NEVER,
      }));
    const windows = [
      asSeen(
        first,
        under,
        calls.filter(({ toMs }) => toMs > baseline.toMs),
      ),
      ...later,
    ] as const;
    const traffic: Traffic = {
      protocol: link.protocol,
      calls,
      requests,
      clientTimeoutMs,
      baseline,
      under,
      windows,
      endMs,
    };
    const exit = run.nodeEvents.find(
      (one) => one.node === link.from && one.event === 'process-exited' && one.atMs < endMs,
    );
    // A run that is cut short ends every process itself.
    const isOwnExit = run.phases.has('final-reads') || Object(exit?.value).unexpected !== undefined;
    const obstacle = exit === undefined ? obstacleIn(traffic) : isOwnExit ? 'the caller exited' : 'the run ended early';

    return patterns.flatMap(([pattern, measure]) => {
      const found = measure(traffic);
      if (found === null) return [];
      return { caller: link.from, dependency: link.to, pattern, under, ...(obstacle ? notObserved(obstacle) : found) };
    });
  });
}

/** An injection is recorded once it is in force, and a restart once the dependency is ready. Calls meet both earlier. */
function asSeen(window: Span, under: Traffic['under'], calls: Traffic['calls']): Span {
  const failed = calls.find(hasFailed);
  const fromMs = Math.min(window.fromMs, Math.max(window.fromMs - MAX_LAG_MS, failed?.fromMs ?? NEVER));
  const isBack = (call: TimedCall) => call.outcome === 'ok' && call.fromMs > (failed?.toMs ?? 0);
  const back = under === 'down' ? startedIn(window, calls).find(isBack) : undefined;
  return { fromMs, toMs: back?.fromMs ?? window.toMs };
}

function obstacleIn({ calls, baseline, windows: [window], endMs, under, protocol }: Traffic): string | null {
  if (calls.length === 0) return 'these links record no single calls';
  if (endMs < window.toMs) return 'the log of calls was full';
  if ((under === 'error' || under === 'throttled') && protocol !== 'http') return 'the calls are not plain HTTP';
  const before = startedIn(baseline, calls);
  return before.filter(hasFailed).length > before.length / 4 ? 'calls were cut short without any fault' : null;
}
