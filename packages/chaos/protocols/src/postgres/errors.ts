// The errors that a trap gives. Each is one that the server can give for that statement.
import type { TracedCall } from '@qflow/core';
import type { Statement } from '../sql/statement.ts';
import { message } from './messages.ts';

export const codes = { conflict: '40001', deadlock: '40P01', terminated: '57P01', alreadyFailed: '25P02' };

export const causes: Partial<Record<string, TracedCall['error']>> = {
  [codes.deadlock]: 'deadlock',
  [codes.conflict]: 'serialization',
  '23505': 'duplicate',
  '42P01': 'missing-table',
};

const error = (code: string, text: string, severity = 'ERROR'): Buffer =>
  message('E', `S${severity}\0V${severity}\0C${code}\0M${text}\0DInjected by qflow-chaos.\0\0`);

const unserializable = error(
  codes.conflict,
  'could not serialize access due to read/write dependencies among transactions',
);
const concurrentUpdate = error(codes.conflict, 'could not serialize access due to concurrent update');
const deadlock = error(codes.deadlock, 'deadlock detected');
const timeout = error('57014', 'canceling statement due to statement timeout');
const terminated = error(codes.terminated, 'terminating connection due to administrator command', 'FATAL');

export function errorAt({ changes, touches, countsRows }: Statement, isolation: string): Buffer {
  const verbs = changes.map(({ verb }) => verb);
  // A notification takes no lock before its commit, and a query without a table conflicts with nothing.
  if (verbs.length > 0 && verbs.every((verb) => verb === 'notify')) return timeout;
  if (isolation === 'serializable' && countsRows && touches.length > 0) return unserializable;
  if (isolation === 'repeatable' && verbs.some((verb) => /^(update|delete|merge)$/.test(verb))) return concurrentUpdate;
  return verbs.length > 0 ? deadlock : timeout;
}

/**
 * Runs in place of a commit, since only the server knows what that commit can meet. A conflict needs SERIALIZABLE. A deadlock needs a
 * deferred check that waits: that of a foreign key or a trigger, which scans a table, or that of a unique or exclusion constraint.
 * Any other commit fails only with its session, as in a failover. The session's own role may always end it.
 */
export const FAILING_COMMIT = `do $$ /* error injected by qflow-chaos */
declare
  count_scans constant text := 'select sum(pg_stat_get_xact_numscans(oid)) from pg_class where oid >= 16384';
  scans_before numeric;
  scans_after numeric;
begin
  if current_setting('transaction_isolation') = 'serializable' then
    raise sqlstate '${codes.conflict}';
  end if;
  execute count_scans into scans_before;
  set constraints all immediate;
  execute count_scans into scans_after;
  if scans_after > scans_before or exists (
    select 1 from pg_locks join pg_constraint on conrelid = relation
    where pid = pg_backend_pid() and mode = 'RowExclusiveLock' and condeferred and contype in ('p', 'u', 'x')
  ) then
    raise sqlstate '${codes.deadlock}';
  end if;
  set local role none;
  perform pg_terminate_backend(pg_backend_pid());
  raise sqlstate '${codes.terminated}';
end $$`;

/** The usual words for each code with which `FAILING_COMMIT` ends. Any other error, such as a violated constraint, is the server's own. */
export const errorsOfCommit: Partial<Record<string, Buffer>> = {
  [codes.conflict]: unserializable,
  [codes.deadlock]: deadlock,
  [codes.terminated]: terminated,
};
