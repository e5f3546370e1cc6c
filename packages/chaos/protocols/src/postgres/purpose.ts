import type { Statement } from '../sql/statement.ts';
import type { Purpose } from '../wire/response-loss.ts';

/** The end of one statement in a response of PostgreSQL. */
export interface StatementEnd {
  /** The tag of CommandComplete, or null for ErrorResponse. */
  readonly tag: string | null;
  /** Present where the request is known. The tags SELECT, EXPLAIN and COPY do not tell a write. */
  readonly statement?: Statement | undefined;
}

const readTags =
  /^(SELECT|EXPLAIN|FETCH|MOVE|SHOW|(RE)?SET|BEGIN|START|SAVEPOINT|RELEASE|LOCK|DECLARE|CLOSE|PREPARE|DEALLOCATE|DISCARD|(UN)?LISTEN)\b/;

const movesSequence = ({ functions = [] }: Statement): boolean =>
  functions.some((name) => /^(next|set)val$/.test(name));

/** A call is a write where it has committed one. @param status the transaction status of ReadyForQuery */
export function postgresPurpose(ends: readonly StatementEnd[], status: string): Purpose {
  let hasWritten = false;
  for (const { tag, statement } of ends) {
    const writes = statement && (statement.kind === 'write' || movesSequence(statement));
    if (tag === null || tag.startsWith('ROLLBACK')) hasWritten = false;
    else if (/^(COMMIT|PREPARE TRANSACTION)/.test(tag)) return 'write';
    else hasWritten ||= tag.startsWith('COPY') ? (writes ?? true) : writes === true || !readTags.test(tag);
  }
  return hasWritten && status === 'I' ? 'write' : 'read';
}
