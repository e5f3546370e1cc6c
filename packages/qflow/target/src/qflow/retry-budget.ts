/**
 * Bounds the retries of all clients of one cluster. Under overload each retry is one more refusal, and refusing takes the time that
 * answers need. Only retries in vain use the budget up, so one node that is short of memory costs no client its answer.
 */
export interface RetryBudget {
  /** Whether one more retry may be made, which is then paid for. */
  take(): boolean;
  /** An operation got its answer, after so many retries. */
  answered(retries: number): void;
  /** Most of it is used up, so the whole cluster is overloaded: a node that keeps silent then is slow like the others. */
  isTight(): boolean;
}

/** Far more than are under way at one time while a single node refuses. */
const mostRetries = 100;
/** So many answers pay for one retry in vain. */
const answersPerRetry = 10;
/** Well above empty: under overload, refunds lift the budget for moments. */
const tightShare = 0.25;

export function retryBudget(): RetryBudget {
  const full = mostRetries * answersPerRetry;
  let left = full;
  return {
    take() {
      if (left < answersPerRetry) return false;
      left -= answersPerRetry;
      return true;
    },
    answered(retries) {
      left = Math.min(full, left + 1 + retries * answersPerRetry);
    },
    isTight: () => left < full * tightShare,
  };
}
