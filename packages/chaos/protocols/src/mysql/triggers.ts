import { LOCK_TIMEOUT_SECONDS } from '../state/rewinder.ts';
import { connectTo, quoted, serverOf } from './tables.ts';

/** No setting turns triggers off, so each one is made to do nothing in a session that has set this variable. */
export const REWINDING = '@qflow_chaos_rewinding';

const HEAD_AND_BODY = /^(.*?\bfor\s+each\s+row\b)(.*?);?\s*$/is;
const GUARDED = new RegExp(`^\\s*if ${REWINDING} is null then (.*)\n; end if$`, 's');

/** The body of a trigger as its author wrote it. */
export const bodyOf = (statement: string): string =>
  (HEAD_AND_BODY.exec(statement)?.[2] ?? '').replace(GUARDED, '$1').trim();

/** Recreates the triggers of inserts and deletions with that condition, in their order. */
export async function guardTriggers(url: URL): Promise<void> {
  const { query, close, ...mysql } = await connectTo(serverOf(url));
  try {
    const triggers = await query(`select trigger_schema as db, trigger_name as name, event_object_table as owner
      from information_schema.triggers where trigger_schema <> 'sys' and event_manipulation <> 'UPDATE' order by action_order`);
    for (const { db, name, owner } of triggers) {
      await query(`use ${quoted(db)}`);
      const { sql_mode, 'SQL Original Statement': original } = (await query(`show create trigger ${quoted(name)}`))[0]!;
      const [, head, body = ''] = HEAD_AND_BODY.exec(original) ?? [];
      const guarded = body.includes(REWINDING) ? original : `${head} if ${REWINDING} is null then ${body}\n; end if`;
      await query(`set sql_mode = ${mysql.escape(sql_mode)}, lock_wait_timeout = ${LOCK_TIMEOUT_SECONDS}`);
      // No write of a worker may pass while the trigger is gone.
      await query(`lock tables ${quoted(owner)} write`);
      await query(`drop trigger ${quoted(name)}`);
      await query(guarded).catch((error) => query(original).then(() => Promise.reject(error)));
      await query('unlock tables');
    }
  } finally {
    await close();
  }
}
