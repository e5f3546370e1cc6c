import { changesNumber } from '../instruments/effects/guesses.ts';
import type { Statement } from '../instruments/trace/statement.ts';
import type { Usage } from './noise.ts';

// Guesses from the statements of a request how likely it is to have a bug that matters. A short run tests the riskiest first.
//
// An order runs `select stock`, `update stock`, commits, and calls a provider. It checks without a lock, changes a number, and has
// two effects that may part. A rename only runs `update title`, and a login only adds a session, so both come after it.

export interface Request {
  /** In their order. */
  readonly statements: readonly Statement[];
  /** Its calls that no later fault can take back. */
  readonly commits: number;
  readonly isSignIn: boolean;
}

const POINTS = {
  write: 1,
  number: 4,
  checkedChange: 3,
  checkedInsert: 1,
  outside: 3,
  furtherCommit: 2,
  furtherTable: 1,
};
/** Further commits and tables add little. */
const MOST_COUNTED = 3;

const LOCK = / for (no key )?update\b|advisory|get_lock/;

/** 0 for a login, and for a request that only sets stamps. */
export function riskOf({ statements, commits, isSignIn }: Request, usage: Usage): number {
  const writes = statements.filter((one) => one.verb !== undefined && !usage.isCommonUpdate(one));
  if (isSignIn || writes.length === 0) return 0;
  const stored = writes.filter(({ isSent }) => !isSent);
  const checked = stored.filter((write) => followsFreeRead(write, statements));
  const tables = new Set(stored.flatMap((one) => one.writes));
  const further = (count: number): number => Math.min(Math.max(0, count - 1), MOST_COUNTED);

  let risk = POINTS.write;
  if (stored.some(changesNumber)) risk += POINTS.number;
  if (checked.some(({ verb }) => verb !== 'adds')) risk += POINTS.checkedChange;
  else if (checked.length > 0) risk += POINTS.checkedInsert;
  if (stored.length > 0 && stored.length < writes.length) risk += POINTS.outside;
  return risk + POINTS.furtherCommit * further(commits) + POINTS.furtherTable * further(tables.size);
}

/** Whether the request has read the table of this write before, and has taken no lock until then. */
function followsFreeRead(write: Statement, statements: readonly Statement[]): boolean {
  const reads = statements.slice(0, statements.indexOf(write)).filter(({ verb }) => verb === undefined);
  const last = reads.findLastIndex(({ touches }) => touches.some((table) => write.writes.includes(table)));
  return last >= 0 && !reads.slice(0, last + 1).some(({ shape }) => LOCK.test(shape));
}
