import { serversOf } from '../../cluster/services.ts';
import type { Stage } from '../stage.ts';
import type { Request } from './requests.ts';

/** On a starved host a reconnect may be late too, and errors are prompt until then. */
const STARVED_BOUNDS = 2;

/** Whether a response came long before the timeout. A starved host does not explain a prompt error. */
export const isPrompt = ({ invocation, completion }: Request, timeoutMs: number): boolean =>
  completion !== undefined && (completion.time - invocation.time) / 1e6 < timeoutMs / 2;

/** The nodes of a cluster on a starved host may lose their leader again and again, and send prompt errors for that reason. */
export const mayLoseLeader = ({ cluster, experiment, hasLeaders }: Stage): boolean =>
  serversOf(cluster).length > 1 && (experiment.isOfApplication !== true || hasLeaders);

/** The time after a fault from which the host is no excuse for prompt errors. */
export async function errorsExcusedForMs({ host, experiment }: Stage): Promise<number> {
  await host.read();
  return experiment.recovery.withinMs * (host.starvation() === null ? 1 : STARVED_BOUNDS);
}
