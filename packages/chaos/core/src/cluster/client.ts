import type { Json, OperationEvent } from '@qflow/checkers';

export interface PlannedOperation {
  readonly f: string;
  readonly key?: string;
  readonly value: Json;
}

/**
 * `ok`: it happened, with this value; `fail`: it surely did not; `info`: it may have, or may yet.
 * Checks read `cause` and `code`, never the wording of `error`.
 */
export type Outcome = Pick<OperationEvent, 'exchange'> &
  (
    | { readonly type: 'ok'; readonly value: Json; readonly node?: string }
    | ({ readonly type: 'fail' | 'info'; readonly error: string; readonly node?: string } & Pick<
        OperationEvent,
        'cause' | 'code'
      >)
  );

/**
 * The error of a compare-and-set that ended in `fail` because its expectation did not hold: the system answered,
 * so measures of availability count it as served.
 */
export const MISMATCH = 'mismatch';

/** The error of a transaction that the system rolled back because of a conflict. It counts as served, too. */
export const ABORTED = 'aborted by a conflict';

/** The error of a write that got a status which the description lists under `refused`. It counts as served, too. */
export const REFUSED = 'refused, as described';

/** Whether the operation changes nothing, so that a missing response is a sure failure. */
export const onlyReads = ({ f, value }: PlannedOperation): boolean =>
  f === 'read' || f === 'drain' || (f === 'txn' && Array.isArray(value) && value.every((step) => step?.[0] === 'r'));

/** Speaks to the system as a user's program would. Never throws; never retries what is not idempotent. */
export interface Client {
  /** Ends with `info` at the latest `withinMs` after the call. */
  apply(operation: PlannedOperation, withinMs: number): Promise<Outcome>;
  close(): void;
}
