import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { callSteps, requestStep, responseStep } from '../cases/steps.ts';
import type { Violation } from '../cases/violation.ts';
import { alone, type TracedEvent } from '../instruments/harness/entry.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import { entryIn, firstSampleOf, replyIn, traceIn } from '../instruments/harness/reference.ts';
import { withTiming } from '../instruments/harness/timing.ts';
import { isCommit } from '../instruments/trace/caches.ts';
import { type Call, hasData, isAmong, isOneOf } from '../instruments/trace/call.ts';
import { endOf } from '../judge/record.ts';
import type { Context } from './attempts/context.ts';
import { judged } from './attempts/judged.ts';
import { requestOf } from './attempts/request.ts';
import type { AtCall, Kind } from './kind.ts';

/**
 * Lets the replicas of a request lag behind its own writes.
 *
 * A view inserts a lap, and then sums the laps on the replica. In tests that replica is the primary, so the sum has the new lap. The
 * trace shows a replica's read of a table that the request has changed before. So a case sends the request again, while its replicas
 * keep the state from before it. The request is sound if it responds and stores the same, as where it falls back to the primary.
 */
export const replicaLag: Kind<AtCall, { readsOfOwnWrites: readonly Call[] }> = {
  name: 'replica-lag',
  noun: 'replicas that lag',
  description:
    "In Django's tests, lets a replica lag where a request reads its own write from it. The response and the stored data must not change.",
  suites: ['races'],
  needs: [],
  runsLast: true,
  learn: async ({ plain }) => ({
    readsOfOwnWrites: readsOfOwnWritesIn(replyIn(plain).events ?? [], traceIn(firstSampleOf(plain))),
  }),
  plan: ({ readsOfOwnWrites = [] }) =>
    readsOfOwnWrites.slice(0, 1).map((point) => ({ call: nameOfCall(point), fault: 'replica lags', point, rank: 0 })),
  caseOf: (_, context, { readsOfOwnWrites }) => ({
    requests: [requestOf(context)],
    attempt: context.verifier.checked(() => sendWithLag(context, readsOfOwnWrites), false),
    relearn: () => context.sampler.extend(context.plain, 2),
    recheck: () => context.sampler.extend(context.plain, 1),
  }),
};

/** The adapter tells of each statement on a replica just before it is sent. @param trace that of the request with these events */
export function readsOfOwnWritesIn(events: readonly TracedEvent[], trace: readonly Call[]): readonly Call[] {
  const ofReplicas = events
    .filter(({ kind }) => kind === 'replica-read')
    .flatMap(({ timeNs }) => trace.find((call) => hasData(call) && call.startNs > timeNs) ?? []);
  // An alias that takes a write is no replica.
  if (ofReplicas.some(({ kind }) => kind !== 'read')) return [];
  return ofReplicas.filter((read) => {
    const written = trace.slice(0, trace.indexOf(read)).flatMap((call) => (isCommit(call) ? call.writes : []));
    return read.touches.some((table) => isAmong(table, written));
  });
}

async function sendWithLag(context: Context, reads: readonly Call[]): Promise<Attempt | null> {
  const { sampler, verifier, recorder, plain } = context;
  const entry = entryIn(plain);
  const execution = await sampler.begin(alone(withTiming(entry, { hasLaggingReplicas: true }), plain.scenario.origin));
  const reply = await execution.complete();
  const { trace } = recorder;
  const first = trace.findIndex((call) => isOneOf(call, reads));
  if (first < 0) return null;
  const { words } = execution;
  const stepsOf = (calls: readonly Call[]) =>
    callSteps(
      calls,
      () => 0,
      (call) => isOneOf(call, reads),
    );
  return {
    event: `the replica lagged behind the writes of ${entry.name}`,
    lanes: [entry.name],
    steps: [
      requestStep(0, reply, words),
      ...stepsOf(trace.slice(0, first)),
      { lane: 0, kind: 'fault', text: 'the replica lags' },
      ...stepsOf(trace.slice(first)),
      responseStep(0, reply, words),
    ],
    violations: await verifier.untilRight(() => look(context, execution, reads)),
  };
}

async function look(context: Context, execution: Execution, reads: readonly Call[]): Promise<readonly Violation[]> {
  const { sampler, plain } = context;
  const found = sampler.linesOf(await execution.observe());
  const responses = {
    expected: sampler.linesOf(firstSampleOf(plain).responses),
    found: sampler.linesOf(execution.responses()),
  };
  const reply = endOf(execution.replyTo());
  return judged(context, { of: 'replica-lag', expected: sampler.effectOf(plain), found, responses, reply, reads });
}
