// The rules of `loseResponses` that the proxy of processes and the relay of containers share.

/** Most responses have to arrive, or a caller would never get to the last step of a transaction, nor finish a retry. */
export const lossShares = { write: 1 / 3, unknown: 1 / 6, read: 1 / 12, setup: 0 };

export type Purpose = keyof typeof lossShares;

/** The end of one statement in a response of PostgreSQL. */
export interface StatementEnd {
  /** The tag of CommandComplete, or null for ErrorResponse. */
  readonly tag: string | null;
  /** Whether the SQL text writes, where the request is known. The tags SELECT, EXPLAIN and COPY do not tell. */
  readonly writes?: boolean | undefined;
}

const readTags =
  /^(SELECT|EXPLAIN|FETCH|MOVE|SHOW|(RE)?SET|BEGIN|START|SAVEPOINT|RELEASE|LOCK|DECLARE|CLOSE|PREPARE|DEALLOCATE|DISCARD|(UN)?LISTEN)\b/;

/** A call is a write where it has committed one. @param status the transaction status of ReadyForQuery */
export function postgresPurpose(ends: readonly StatementEnd[], status: string): Purpose {
  let hasWritten = false;
  for (const { tag, writes } of ends) {
    if (tag === null || tag.startsWith('ROLLBACK')) hasWritten = false;
    else if (/^(COMMIT|PREPARE TRANSACTION)/.test(tag)) return 'write';
    else hasWritten ||= tag.startsWith('COPY') ? (writes ?? true) : writes === true || !readTags.test(tag);
  }
  return hasWritten && status === 'I' ? 'write' : 'read';
}

/** For the relay, which sees single packets of responses and no requests. An HTTP response may be to a write. */
export function purposeOfResponse(response: string): Purpose {
  if (response.startsWith('HTTP/1.')) return 'write';
  if (response === 'N' || response.startsWith('R\0\0\0')) return 'setup';
  if (/^((\+(QUEUED|PONG)\r\n)+$|>\d+\r\n\$)/.test(response)) return 'setup';
  if (response.slice(-6, -1) !== 'Z\0\0\0\x05') return 'unknown';
  const ends = [...response.matchAll(/C\0\0\0.([A-Z][A-Z \d]*)\0|E\0\0..S[^\0]+\0V/gs)];
  return postgresPurpose(
    ends.map(([, tag = null]) => ({ tag })),
    response.slice(-1),
  );
}
