import { isFaultEvent } from '@qflow/checkers';
import { type ClusterNode, serversOf, type Workload, type WorkloadRun } from '@qflow/core';
import { untilAnotherCall } from './another-call.ts';
import { type Application, firstOperation, probeOf, readOf } from './application.ts';

/** The node event that names the request which is meant to be under way at a SIGTERM. */
export const DRAINING = 'draining';

const LEAD_MS = 250;
const PING_WITHIN_MS = 1_000;
/** A held request ends so long after the signal. A server that does not wait for it is gone by then. */
const HELD_MS = 400;
/** Covers the hold, and an orchestrator's delay before the signal. */
const GRACE_MS = 15_000;
const POLL_MS = 10;

/** A service that is idle most of the time would survive most signals by luck. */
export const atWork =
  (application: Application): NonNullable<Workload['aroundSignal']> =>
  async (run, node, signal, send) => {
    const { role = 'server' } = application.services.find(({ nodes }) => nodes.includes(node.name)) ?? {};
    if (role === 'server' && signal === 'SIGTERM') return duringRequest(application, run, node, send);
    if (application.operations.length > 0) {
      await burst(application, run, role === 'server' ? node : serversOf(run.cluster)[0]!, role !== 'dependency');
    }
    if (role === 'worker' && signal === 'SIGKILL') await untilAnotherCall(run, node);
    run.signal.throwIfAborted();
    return send();
  };

/** Sends at most a second's worth of writes, and resolves in the middle of the last few. A lead fills the queue of a worker that polls. */
async function burst(
  application: Application,
  { apply, cluster, signal, ratePerSecond }: WorkloadRun,
  server: ClusterNode,
  hasLead: boolean,
) {
  const third = Math.min(20, Math.max(2, Math.floor(ratePerSecond / 6)));
  for (let sent = 0; hasLead && sent < 2 * third; sent++) {
    void apply(server, probeOf(application));
    await cluster.clock.sleep(LEAD_MS / (2 * third), signal);
  }
  const writes = Array.from({ length: third }, () => apply(server, probeOf(application)));
  await Promise.race([writes[Math.floor(third / 3)], cluster.clock.sleep(PING_WITHIN_MS, signal)]);
}

/**
 * Opens a request on a new connection, and keeps back the end of its body until after the signal. Connections are accepted
 * in their order, so the response to a later one shows that the server has this one.
 */
async function duringRequest<End>(
  application: Application,
  run: WorkloadRun,
  node: ClusterNode,
  send: () => Promise<End>,
) {
  const { cluster, history, signal } = run;
  const sleep = (ms: number): Promise<void> => cluster.clock.sleep(ms, signal);
  const { requests, holds } = application;
  const operation = probeOf(application);
  const hasBody = (firstOperation(application)?.write ?? requests.read)?.body !== undefined;
  const from = history.soFar().events.length;
  let isOver = false;
  const isSignalled = (): boolean =>
    isOver ||
    history
      .soFar()
      .events.slice(from)
      .some((event) => isFaultEvent(event) && event.f === 'processes.terminate');

  holds.set(operation.key, async () => {
    while (!isSignalled()) await sleep(POLL_MS);
    await sleep(HELD_MS);
  });
  void run.apply(node, operation, run.timeoutMs + GRACE_MS).finally(() => holds.delete(operation.key));
  try {
    const marginMs = hasBody ? 10 * POLL_MS : POLL_MS;
    await sleep(marginMs);
    // A server with one thread is busy with the held request, and lets the ping time out.
    await run.apply(node, { ...readOf(), f: 'ping' }, PING_WITHIN_MS);
    await sleep(marginMs);
    history.nodeEvent({
      node: node.name,
      event: DRAINING,
      value: operation.key,
      honest: true,
      time: cluster.clock.nowNs(),
    });
    return await send();
  } finally {
    isOver = true;
  }
}
