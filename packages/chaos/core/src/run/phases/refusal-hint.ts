import type { History } from '@qflow/checkers';
import { isOperation, type OperationEvent } from '@qflow/checkers';
import { onlyReads } from '../../cluster/client.ts';
import { isServed } from '../../workloads/driver.ts';

/** A sound application sends these when it is overloaded, or does not know the caller or the path. */
const NO_REFUSALS = [401, 404, 405, 408, 429];
const LAST_FAILURES = 20;

/** Suggests `refused` where most of the last failed requests are writes that got the same 4xx. */
export function refusalHint({ events }: History): string | undefined {
  const failed = events
    .filter(isOperation)
    .filter((event) => event.type !== 'invoke' && !isServed(event))
    .slice(-LAST_FAILURES);
  const statusOf = (event: OperationEvent): number => (onlyReads(event) ? 0 : Number(event.exchange?.status));
  const statuses = failed.map(statusOf).filter((one) => one >= 400 && one < 500 && !NO_REFUSALS.includes(one));
  const status = statuses.find((one) => 2 * statuses.filter((other) => other === one).length > failed.length);
  return status === undefined
    ? undefined
    : `writes get ${status}: if that is a correct "no", add "refused: [${status}]"`;
}
