import type { Statement } from '../sql/statement.ts';

/** The name of no portal and no statement. Executing it aborts the transaction, and explains itself in the server's log. */
const missing = 'error injected by qflow-chaos';

/** The first statement of a call that does work, and the place of its Execute in the request. */
export interface Work {
  readonly statement: Statement;
  readonly offset: number;
  readonly isolation: string;
}

/** Parse and Bind still reach the server, as before a real error, so the caller's cache of statements stays right. */
export function failing(request: Buffer, isSimple: boolean, work: Work | undefined): Buffer {
  if (isSimple) {
    const before = request[0] === 0x51 ? request.toString('latin1', 5, 5 + (work?.statement.index ?? 0)) : '';
    return message('Q', `${before}execute "${missing}"\0`);
  }
  const at = work?.offset ?? 0;
  return Buffer.concat([request.subarray(0, at), message('E', `${missing}\0\0\0\0\0`), request.subarray(at)]);
}

/** An extended query commits at its Sync, and a Flush brings its results before that. A simple one needs a transaction. */
export const split = (request: Buffer, isSimple: boolean) =>
  isSimple
    ? { run: Buffer.concat([message('Q', 'begin\0'), request]), commit: message('Q', 'commit\0') }
    : { run: Buffer.concat([request.subarray(0, -5), message('H', '')]), commit: request.subarray(-5) };

export function errorFor(work: Work | undefined): Buffer {
  const changes = work?.statement.kind === 'write' || work?.statement.kind === 'commit';
  const [code, text] =
    work?.isolation === 'serializable' || (work?.isolation === 'repeatable' && changes)
      ? ['40001', 'could not serialize access due to concurrent update']
      : changes
        ? ['40P01', 'deadlock detected']
        : ['57014', 'canceling statement due to statement timeout'];
  return message('E', `SERROR\0VERROR\0C${code}\0M${text}\0DInjected by qflow-chaos.\0\0`);
}

export function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`, 'latin1');
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}
