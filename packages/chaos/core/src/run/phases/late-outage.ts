import type { OperationEvent } from '@qflow/checkers';
import type { ClusterNode } from '../../cluster/cluster.ts';
import { serversOf } from '../../cluster/services.ts';
import { isServed } from '../../workloads/driver.ts';
import type { Stage } from '../stage.ts';
import { isPrompt, mayLoseLeader } from './excuse.ts';
import type { Request } from './requests.ts';
import { missedBy, runMs, stoppedAgain } from './steady-service.ts';

const POLL_MS = 250;

/** These causes come from the node. A read may also fail for its size or its form, and then only a failed write shows an outage. */
const refusals: readonly OperationEvent['cause'][] = ['refused', 'reset', 'status'];

interface LateOutage {
  readonly node: string;
  readonly fromMs: number;
  /** The last error. Absent where the outage has ended. */
  readonly error?: string;
  readonly isRefusal?: boolean;
}

/**
 * Waits for the nodes whose last final read has failed. One that serves nothing within the bound of a recovery fails that recovery,
 * however well it had served before. Resolves with whether an outage has ended, so that the reads are worth repeating.
 */
export async function comesBack(stage: Stage, requests: readonly Request[]): Promise<boolean> {
  if (stage.recovery?.isRecovered !== true) return false;
  const outages = await Promise.all(
    serversOf(stage.cluster).map((node) => {
      const own = requests.filter(({ invocation }) => invocation.node === node.name);
      const last = own.at(-1);
      return last === undefined || !hasFailed(last) ? null : outageOf(stage, node, last, own.every(hasFailed));
    }),
  );
  const lasting = outages.find((outage) => outage?.error !== undefined);
  if (!lasting) return outages.some((outage) => outage !== null);

  const { node, error, fromMs, isRefusal } = lasting;
  await stage.host.read();
  stage.nodeOutages.set(fromMs, { fromMs, toMs: runMs(stage), isOver: false });
  const missed = missedBy(`${node} was down at the final reads (${error})`, stage.experiment.recovery);
  stage.recovery = stoppedAgain(stage, { ...missed, ...(isRefusal && { isRefusal }) }, fromMs);
  return false;
}

const hasFailed = ({ completion }: Request): boolean => completion !== undefined && !isServed(completion);

/** Null where the node serves, and only that read fails. @param isEveryRead no other read of the node was served either */
async function outageOf(
  stage: Stage,
  node: ClusterNode,
  failed: Request,
  isEveryRead: boolean,
): Promise<LateOutage | null> {
  const { experiment, processes, cluster, cut } = stage;
  const { workload, recovery } = experiment;
  const isRefused = isEveryRead && failed.invocation.f === 'read' && refusals.includes(failed.completion!.cause);
  const outage = { node: node.name, fromMs: runMs(stage, failed.invocation.time) };
  const endMs = runMs(stage) + recovery.withinMs;
  for (let attempt = 1; ; attempt++) {
    const operation = isRefused ? failed.invocation : workload.probe(`final-${node.name}-${attempt}`);
    const outcome = await processes.applyAt(node, operation, workload.timeoutMs);
    if (outcome.type === 'ok' || isServed(outcome)) return isRefused || attempt > 1 ? outage : null;
    if (runMs(stage) >= endMs) {
      const isRefusal = isPrompt(failed, workload.timeoutMs) && !mayLoseLeader(stage);
      return { ...outage, error: outcome.error, isRefusal };
    }
    await cluster.clock.sleep(POLL_MS, cut.signal);
  }
}
