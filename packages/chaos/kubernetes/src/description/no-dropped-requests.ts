import {
  type Checker,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  linesOf,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { causeOf } from '@qflow/core';

const isTimeout = ({ completion }: Operation): boolean => completion === undefined || causeOf(completion) === 'timeout';

/** A status below 500 is the application's decision, such as a rate limit. */
const isDropped = ({ outcome, completion }: Operation): boolean =>
  outcome !== 'ok' && !(Number(completion?.exchange?.status) < 500);

function judge(history: History, counts: (request: Operation) => boolean, verb: string) {
  const faults = history.events.filter(isFaultEvent);
  const [fromNs = Infinity, toNs = 0] = [faults[0]?.time, faults.at(-1)?.time];
  const scheduled = operations(history).filter(
    ({ invocation }) => invocation.due !== undefined && invocation.time <= toNs,
  );
  const isEarlier = ({ completion }: Operation): boolean => completion !== undefined && completion.time < fromNs;
  const during = scheduled.filter((request) => !isEarlier(request));
  if (during.length === 0) return inconclusive('no request was sent while pods were replaced');

  const dropped = during.filter((request) => isDropped(request) && counts(request));
  if (dropped[0] === undefined) return pass([{ requests: during.length }]);
  const reason = `${dropped.length} of ${during.length} requests ${verb} while pods were replaced`;
  return scheduled.filter(isEarlier).some(isDropped)
    ? inconclusive(`${reason}, but requests failed before that too`)
    : fail(reason, linesOf(dropped[0]));
}

const common = {
  category: 'liveness',
  advice:
    'Add a readiness probe, and a preStop sleep of some seconds, so that the Service drops the pod before SIGTERM. Then finish the open requests.',
} as const;

/** Two checks, because a starved host excuses a timeout, but no broken connection. */
export const noDroppedRequests = (): readonly Checker[] => [
  {
    ...common,
    name: 'no-dropped-requests',
    meaning: 'No request is refused, reset or answered with 5xx while pods are replaced.',
    check: (history) => judge(history, (request) => !isTimeout(request), 'were dropped'),
  },
  {
    ...common,
    name: 'no-timed-out-requests',
    meaning: 'No request times out while pods are replaced.',
    timing: true,
    check: (history) => judge(history, isTimeout, 'timed out'),
  },
];
