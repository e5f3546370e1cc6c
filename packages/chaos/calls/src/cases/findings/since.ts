import { REVISIONS, sinceOfAll } from '@qflow/core';
import { isUndo, keyAmong, topLevelFieldsOf, traitsOf } from '@qflow/protocols';
import { keyOf, type Point } from '../../trace/point.ts';
import { isRace, type Sighting } from './sighting.ts';

type Case = Pick<Sighting, 'subject' | 'requests' | 'point'> & Partial<Pick<Sighting, 'steps' | 'alarm'>>;

/** 0.5.0 took any such field for an idempotency key, at any depth. */
const FORMER_KEY = /idempoten|client_?(request_?)?token/i;

/** The first of `REVISIONS` that could see all that a case sees. */
export function sinceOf(one: Case): number | undefined {
  const { subject, requests = [], alarm } = one;
  const ofCalls = hasLaterCalls(one) ? { since: REVISIONS.tables } : {};
  return sinceOfAll([subject?.scenario.entries[0], ...requests, alarm, ofCalls]);
}

/** Whether 0.5.0 took one of its calls for another, or gave it another response. */
function hasLaterCalls({ requests = [], steps = [], point }: Case): boolean {
  const usual = requests.flatMap(({ calls }) => calls);
  const made = steps.flatMap(({ call }) => call ?? []);
  const failed = made.filter(({ outcome }) => outcome === 'error');
  const withKeys = usual.filter(hadKey).map(keyOf);
  const meetsKeyInUse = isRace({ requests }) && failed.some((call) => withKeys.includes(keyOf(call)));
  const failsAtCommit = point?.kind === 'commit' && failed.some((call) => keyOf(call) === keyOf(point));
  const undoes = made.some(({ http }) => http && isUndo(http)) && !usual.some(({ http }) => http && isUndo(http));
  return (
    usual.some((call) => call.isPipelined || call.isRemoval || isReturned(call) || hasOnlyNestedKey(call)) ||
    meetsKeyInUse ||
    failsAtCommit ||
    undoes
  );
}

const isReturned = ({ outcome, protocol }: Point): boolean =>
  outcome === 'error' && traitsOf(protocol).isBroker === true;

const hadKey = ({ http }: Point): boolean =>
  http !== undefined && (http.idempotencyKey !== null || FORMER_KEY.test(`${http.target} ${http.request}`));

const hasOnlyNestedKey = (call: Point): boolean =>
  hadKey(call) && !call.http!.idempotencyKey && keyAmong(topLevelFieldsOf(call.http!)) === undefined;
