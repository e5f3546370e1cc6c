import type { ClusterNode } from '../../cluster/cluster.ts';
import type { Promises } from '../../cluster/promises.ts';
import { leaderOf } from '../../cluster/select.ts';
import { failoverWaitMs, reactionMs } from '../../experiment/terms.ts';
import type { Injection } from '../injection/injection.ts';
import type { Pace } from '../injection/pace.ts';
import type { Failover, Stage } from '../stage.ts';
import { isAcknowledgedWrite, type Request, requestsFromNow } from './requests.ts';
import { servesAgain } from './steady-service.ts';

const POLL_MS = 100;
const OBSERVE_WITHIN_MS = 500;

/** Lets the timeline wait for the system. After one wait in vain the verdict is settled, and the rest keeps its times. */
export function paceOf(stage: Stage, promises: Promises): Pace {
  const waitMs = failoverWaitMs(promises);
  let isStuck = false;
  return {
    async failover(injection) {
      if (isStuck || stage.cluster.tolerance === 0 || injection.harmed.length > stage.cluster.tolerance) return;
      const failover = await awaitFailover(stage, injection, waitMs);
      stage.failovers.push(failover);
      isStuck = failover.missing !== null;
    },
    async reaction(hasMs) {
      const leftMs = reactionMs(stage.experiment.terms ?? {}) - hasMs;
      if (!isStuck && leftMs > 0) await stage.cluster.clock.sleep(leftMs, stage.cut.signal);
    },
    async service() {
      isStuck ||= !(await servesAgain(stage));
    },
  };
}

/** Waits until the other nodes acknowledge a write without the victims. */
async function awaitFailover(stage: Stage, { opportunity, victims }: Injection, waitMs: number): Promise<Failover> {
  const { fault } = opportunity.entry;
  const nodes = victims.map(({ name }) => name);
  const startMs = nowMs(stage);
  const endMs = startMs + waitMs;
  // A partitioned leader may go on acknowledging writes, and a client need not tell which node it was sent on to.
  const isAlive = fault.cuts !== undefined;
  const isByOthers = (request: Request): boolean =>
    showsService(stage)(request) && !(isAlive && nodes.includes(request.completion?.node ?? ''));
  const outcome = (missing: Failover['missing']): Failover => {
    return { fault: fault.name, nodes, waitedMs: nowMs(stage) - startMs, missing };
  };

  let requests = requestsFromNow(stage.history);
  const missed = (): Failover => outcome(requests().some(showsService(stage)) ? 'leader' : 'service');
  let successor: ClusterNode | undefined;
  if (isAlive && stage.hasLeaders) {
    const isElected = await until(stage, endMs, async () => {
      successor = await leaderWithout(stage, nodes);
      return successor !== undefined;
    });
    if (!isElected) return missed();
    requests = requestsFromNow(stage.history);
  }
  const probe = prober(stage);
  const isServed = await until(stage, Math.max(endMs, nowMs(stage) + POLL_MS), () => {
    if (requests().some(isByOthers)) return true;
    if (successor !== undefined) probe(successor);
    return false;
  });
  return isServed ? outcome(null) : missed();
}

async function leaderWithout({ cluster }: Stage, victims: readonly string[]): Promise<ClusterNode | undefined> {
  const observations = await cluster.observe(OBSERVE_WITHIN_MS);
  const leader = leaderOf(observations.filter(({ node }) => !victims.includes(node.name)));
  return cluster.nodes.find(({ name }) => name === leader && !victims.includes(name));
}

/** Writes by a fresh client, one request at a time: the workload's clients may all stay with the old leader. */
function prober({ experiment: { workload }, processes, history }: Stage): (node: ClusterNode) => void {
  let isOpen = false;
  return (node) => {
    if (isOpen) return;
    isOpen = true;
    const write = workload.probe(`failover-${history.soFar().events.length}`);
    void processes.applyAt(node, write, workload.timeoutMs).finally(() => {
      isOpen = false;
    });
  };
}

async function until(stage: Stage, endMs: number, isReached: () => boolean | Promise<boolean>): Promise<boolean> {
  while (!(await isReached())) {
    if (nowMs(stage) >= endMs) return false;
    await stage.cluster.clock.sleep(POLL_MS, stage.cut.signal);
  }
  return true;
}

const nowMs = ({ cluster }: Stage): number => cluster.clock.nowNs() / 1e6;

const showsService = ({ experiment }: Stage): ((request: Request) => boolean) =>
  experiment.workload.isReadOnly === true ? ({ completion }) => completion?.type === 'ok' : isAcknowledgedWrite;
