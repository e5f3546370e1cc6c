import type { OpenCall, Session } from '../wire/session.ts';
import { bounded, unique } from '../wire/shape.ts';
import type { Description, Result } from '../wire/tapped-connection.ts';
import { describeCommand, reportsChanges } from './shape.ts';

/** The server refuses this command. Within MULTI that dooms the transaction, as a real refusal does. */
const unknownCommand = '*1\r\n$11\r\nQFLOW-CHAOS\r\n';
const discard = '*1\r\n$7\r\nDISCARD\r\n';
const readOnly = "READONLY You can't write against a read only replica.";
export const loading = 'LOADING Redis is loading the dataset in memory';

/** @param first the first line of the reply @param isBlank the reply has only nils, zeros and empty lists */
export type OnReply = (first: string, isBlank: boolean) => Result;

interface Transaction {
  shapes: string[];
  keys: string[];
  reportsChanges: boolean;
}

/** Makes calls of the commands that the decoder of Redis finds. */
export function redisTrace(session: Session): (call: OpenCall, words: readonly string[]) => OnReply {
  /** The writes since MULTI, as sent. */
  let queued: Transaction | undefined;
  let isInTransaction = false;

  return (call, words) => {
    const own = describeCommand(words);
    const { kind, shape } = own;
    const committed = kind === 'commit' ? queued : undefined;
    const mayWrite = kind === 'write' || Boolean(committed?.shapes.length);
    const isReported = committed?.reportsChanges ?? reportsChanges(words);
    const endsTransaction = kind === 'commit' || kind === 'rollback' || shape === 'RESET';
    if (kind === 'begin') queued ??= { shapes: [], keys: [], reportsChanges: true };
    if (endsTransaction) queued = undefined;
    if (queued && kind === 'write') {
      queued.shapes = unique([...queued.shapes, shape]);
      queued.keys = unique([...queued.keys, ...own.writes]);
      queued.reportsChanges &&= isReported;
    }
    // A server that is loading or read-only still takes MULTI and DISCARD.
    const canFail = kind !== 'begin' && kind !== 'rollback';
    const failing = () => Buffer.from(endsTransaction ? discard : unknownCommand);
    session.describe(call, () => (committed ? execOf(committed) : own), { fail: canFail ? failing : undefined });
    const fails = call.trace?.fails;

    return (first, isBlank) => {
      if (fails) {
        const abort = kind === 'commit' ? 'EXECABORT Transaction discarded because of: ' : '';
        session.tap?.responses.rewrite(() => Buffer.from(`-${abort}${mayWrite ? readOnly : loading}\r\n`));
      }
      // EXEC replies with nil where a watched key has changed.
      const hasFailed = fails || /^[-!]/.test(first) || (kind === 'commit' && /^(\*-1|_)/.test(first));
      isInTransaction = !endsTransaction && (isInTransaction || (kind === 'begin' && !hasFailed));
      const hasChanged = mayWrite && !hasFailed && !(isBlank && isReported);
      // Workers poll with scripts, so a blank reply counts as empty, although the script may have written.
      const isEmpty = isBlank ? !hasChanged || /^(EVAL|FCALL)/.test(shape) : !canFail || kind === 'housekeeping';
      return {
        outcome: hasFailed ? 'error' : 'ok',
        isEmpty: isEmpty && !hasFailed,
        isInTransaction,
        isDurable: hasChanged && !isInTransaction,
        ...(first.startsWith('-NOSCRIPT') && { kind: 'housekeeping', writes: [] }),
      };
    };
  };
}

const execOf = ({ shapes, keys }: Transaction): Description => ({
  protocol: 'redis',
  shape: bounded(`EXEC [${shapes.join(', ')}]`),
  kind: 'commit',
  touches: keys,
  writes: keys,
});
