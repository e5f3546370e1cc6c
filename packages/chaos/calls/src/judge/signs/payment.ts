import { traitsOf } from '@qflow/protocols';
import type { HalfDone } from '../../cases/violation.ts';
import { type Mismatch, pairsIn, storedIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isSent } from '../../instruments/effects/roles.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Grader } from '../grader.ts';
import { amountsIn, amountsOfCall, holdsAmount } from './amounts.ts';
import { isInterim, sends } from './torn.ts';

/** The shape of an action on a resource of another service, as in `POST /payments/#/capture`. */
const ACTION = /#\/[^/#]+$/;

interface Half {
  readonly found: readonly Line[];
  /** The stored lines that the failed request has left. */
  readonly stays: readonly Line[];
  /** From the whole request. */
  readonly mismatch: Mismatch;
  /** The durable calls of its error path. */
  readonly unusual: readonly Call[];
}

/**
 * Finds a call with an amount that stays while no row tells of it, or one that an error path has undone although all its rows stay.
 *
 * A request takes a cart out of Redis, sends `{"amount": 500}`, and then fails to insert its order. The call stays, and the removed
 * cart says nothing about it. An order that was committed as "pending" before the call would.
 */
export function unmatchedPayment({ found, stays, mismatch, unusual }: Half, grader: Grader): HalfDone['payment'] {
  const isRow = ({ fact }: Line): boolean => !isSent(fact);
  const lacking = storedIn(mismatch.missing).filter(isRow);
  const effect = [...found, ...lacking];
  const isPayment = (line: Line): boolean =>
    isSent(line.fact) &&
    !grader.isMessage(line) &&
    (amountsOfCall(line, effect).length > 0 ||
      (ACTION.test(line.fact.subject) && effect.some((row) => row.fact.store && isRow(row) && holdsAmount(row.fact))));

  const charge = stays.find(isPayment);
  if (charge !== undefined && lacking.length > 0 && unusual.every(({ protocol }) => traitsOf(protocol).usuallyCaches)) {
    const amounts = amountsOfCall(charge, effect);
    const interim = pairsIn(mismatch).flatMap((pair) => (isInterim(pair) ? pair[1]! : []));
    const mayRecord = (line: Line): boolean =>
      line.fact.kind !== 'removed' &&
      !line.isLogged &&
      (interim.some(({ text }) => text === line.text) || amountsIn(line.fact).some((one) => amounts.includes(one)));
    if (!stays.filter(isRow).some(mayRecord)) return { call: charge.fact.subject };
  }
  const { subject, undoneBy } = found.find((line) => line.fact.undoneBy && isPayment(line))?.fact ?? {};
  const isRecorded = stays.some(isRow) && lacking.length === 0 && unusual.every(sends);
  return undoneBy !== undefined && isRecorded ? { call: subject!, undoneBy } : undefined;
}
