import { type History, isOperation, type OperationEvent } from '@qflow/checkers';
import type { ExperimentResult, FaultRecord } from '../result/result.ts';
import type { Span } from './measured.ts';

type UnderFaults = NonNullable<ExperimentResult['underFaults']>;

interface Request extends Span {
  readonly operation: string;
  readonly response: string;
  readonly isOk: boolean;
}

/**
 * The requests that were under way at any time between the injection of a verified fault and its end, with their responses.
 * The rounds of one fault count together, and each request once. An auxiliary fault is not under test.
 */
export function underFaults(history: History, startNs: number, faults: readonly FaultRecord[]): UnderFaults {
  const requests = requestsIn(history, startNs);
  const verified = faults.filter(
    ({ injectedAtMs, proof, isAuxiliary }) => injectedAtMs !== null && proof.proved && !isAuxiliary,
  );
  // A signal is recorded just after it was sent, so a request that failed before that record has met it too.
  const meeting = (some: readonly FaultRecord[]): readonly Request[] =>
    requests.filter(({ fromMs, toMs, isOk }) =>
      some.some(
        ({ injectedAtMs, signalAtMs = injectedAtMs, healedAtMs, lapse }) =>
          toMs > (isOk ? signalAtMs : injectedAtMs)! && fromMs < (lapse?.atMs ?? healedAtMs ?? Infinity),
      ),
    );
  return {
    requests: meeting(verified).length,
    byFault: [...new Set(verified.map(({ description }) => description))].map((fault) => ({
      fault,
      responses: tally(meeting(verified.filter(({ description }) => description === fault))),
    })),
  };
}

function requestsIn({ events }: History, startNs: number): readonly Request[] {
  const open = new Map<number, OperationEvent>();
  const requestOf = (sent: OperationEvent, end?: OperationEvent): Request => ({
    fromMs: (sent.time - startNs) / 1e6,
    toMs: end === undefined ? Infinity : (end.time - startNs) / 1e6,
    operation: sent.f,
    response: responseOf(end),
    isOk: end?.type === 'ok',
  });
  const ended: Request[] = [];
  for (const event of events) {
    if (!isOperation(event)) continue;
    const sent = open.get(event.process);
    if (event.type === 'invoke') open.set(event.process, event);
    else if (sent !== undefined) {
      open.delete(event.process);
      ended.push(requestOf(sent, event));
    }
  }
  return [...ended, ...[...open.values()].map((sent) => requestOf(sent))];
}

function responseOf(end: OperationEvent | undefined): string {
  if (typeof end?.exchange?.status === 'number') return String(end.exchange.status);
  if (end?.type === 'ok') return 'ok';
  if (end?.cause === 'timeout' || end?.cause === 'refused' || end?.cause === 'reset') return end.cause;
  return end?.type === 'fail' || end?.cause === 'status' ? 'error' : 'unknown';
}

/** By operation, the most frequent response first. */
function tally(requests: readonly Request[]): UnderFaults['byFault'][number]['responses'] {
  const counts = new Map<string, { operation: string; response: string; count: number }>();
  for (const { operation, response } of requests) {
    const key = `${operation} ${response}`;
    counts.set(key, { operation, response, count: (counts.get(key)?.count ?? 0) + 1 });
  }
  return [...counts.values()].sort(
    (one, other) =>
      Number(one.operation > other.operation) - Number(one.operation < other.operation) || other.count - one.count,
  );
}
