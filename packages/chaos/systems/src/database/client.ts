import { ABORTED, type Cause, type Client, type ClientRequest, type Outcome, type PlannedOperation } from '@qflow/core';
import { contextFor } from '../operations/context.ts';
import { changesNothing, perform, staysAtNode } from '../operations/perform.ts';
import type { Naming } from '../system/naming.ts';
import { Deadline, TimedOut } from './deadline.ts';
import { type DatabaseOptions, errorKinds } from './options.ts';
import type { Lease, Pool } from './pool.ts';
import { failureOf, NotExecuted, type Traits } from './traits.ts';

type Driver<Connection> = Pick<DatabaseOptions<Connection>, 'operations' | 'classify' | 'promises'>;

/** `skipped`: the node did nothing with the request, so another may get it. */
type Skipped = { readonly type: 'skipped'; readonly error: string; readonly cause: Cause };
type Attempt = Outcome | Skipped;

/** A set is read only without faults, and takes longer the longer the run was. */
const WHOLE_SET_WITHIN_MS = 60_000;
const readsWholeSet = ({ f, key = '' }: PlannedOperation): boolean => f === 'read' && key.endsWith('elements');

/** The clients of one cluster. A request goes to a second node only if the first has surely not executed it. */
export function clientsOf<Connection>(
  { operations, classify, promises }: Driver<Connection>,
  poolAt: (endpoint: string, user: 'clients' | 'slow') => Pool<Connection>,
  { isSessionless, isSticky, begin, hasOnlyRead, causeOf }: Traits<Connection> = {},
): (request: Omit<ClientRequest, 'name'>, naming: Naming) => Client {
  /** Tried second: in a fixed order, a paused node could stand between every new client and the leader. */
  let lastServed = 0;

  return ({ first, endpoints }, naming) => {
    const context = contextFor(naming, first, promises);
    /** A lock may belong to the session, so its connection stays with this client until the next request, the release. */
    let holder:
      | { readonly index: number; readonly pool: Pool<Connection>; readonly lease: Lease<Connection> }
      | undefined;

    let preferred = first;
    let cancel: (() => void) | undefined;

    async function send(index: number, operation: PlannedOperation, deadline: Deadline): Promise<Attempt> {
      const endpoint = endpoints()[index];
      const isSlow = operation.f === 'slow';
      const pool = holder?.pool ?? (endpoint ? poolAt(endpoint, isSlow ? 'slow' : 'clients') : undefined);
      if (pool === undefined) return { type: 'skipped', error: 'it is down', cause: 'refused' };
      const lease = holder?.lease ?? (await pool.acquire(deadline).catch((error) => failureOf(error, causeOf)));
      holder = undefined;
      if ('error' in lease) return { type: 'skipped', ...lease };
      const isLong = readsWholeSet(operation);
      const responseBy = isLong ? new Deadline(Math.max(deadline.leftMs, WHOLE_SET_WITHIN_MS)) : deadline;
      if (isLong || isSlow) cancel = () => pool.discard(lease);
      begin?.(lease.connection, responseBy.leftMs);
      try {
        // `classify` never sees the timeout, whose outcome is always unknown.
        const attempt = await responseBy.race(
          perform(operations, lease.connection, operation, context).catch((error) =>
            classified(error, classify, causeOf),
          ),
        );
        if (attempt.type === 'ok' && operation.f === 'acquire' && !isSessionless) holder = { index, pool, lease };
        else if (attempt.type === 'info') pool.discard(lease);
        else pool.release(lease);
        return attempt;
      } catch (error) {
        pool.discard(lease);
        if (!(error instanceof TimedOut)) pool.discardIdle();
        const isSure = changesNothing(operation) || hasOnlyRead?.(lease.connection);
        return { type: isSure ? 'fail' : 'info', ...failureOf(error, causeOf) };
      } finally {
        cancel = undefined;
      }
    }

    return {
      async apply(operation, withinMs) {
        const deadline = new Deadline(withinMs);
        const errors: string[] = [];
        let cause: Cause = 'refused';
        const inTurn = [holder?.index ?? preferred, lastServed, ...endpoints().keys()];
        for (const index of new Set(staysAtNode(operation, operations) ? [first] : inTurn)) {
          const node = `n${index + 1}`;
          const attempt = await send(index, operation, deadline);
          if (attempt.type === 'ok') lastServed = index;
          if (isSticky) preferred = attempt.type === 'skipped' ? (index + 1) % endpoints().length : index;
          if (attempt.type !== 'skipped') return { ...attempt, node };
          errors.push(`${node}: ${attempt.error}`);
          // A node that is down tells the least.
          if (attempt.cause !== 'refused') cause = attempt.cause;
          // A timer may fire a little early.
          if (deadline.leftMs < 5) break;
        }
        return { type: 'fail', error: errors.join('; '), cause };
      },
      close() {
        cancel?.();
        holder?.pool.discard(holder.lease);
      },
    };
  };
}

/** @throws the error itself, unless the operation has surely had no effect */
function classified(error: unknown, classify: Driver<never>['classify'], causeOf: Traits<never>['causeOf']): Attempt {
  const kind = error instanceof NotExecuted ? 'not-leader' : classify?.(Object(error));
  if (!kind) throw error;
  if (!errorKinds.includes(kind))
    throw new TypeError(`classify returned "${kind}", not one of ${errorKinds.join(', ')}`);
  if (kind === 'aborted') return { type: 'fail', error: ABORTED, cause: 'status' };
  const { error: text, cause } = failureOf(error, causeOf);
  return { type: kind === 'not-leader' ? 'skipped' : 'fail', error: text, cause: cause === 'other' ? 'status' : cause };
}
