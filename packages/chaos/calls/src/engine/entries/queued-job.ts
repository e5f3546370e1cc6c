import { HEADERS, JOB_PATH } from '@qflow/adapters';
import { type Entry, isRecordedWrite } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Invocation } from '../../plan/model/invocation.ts';
import { recordedEntry } from './recorded.ts';

/** The delivery of a job that an entry of a paused test has queued since the last rewind. It gets 404 until then. */
export function queuedJobEntry(instruments: Instruments, parent: Entry, sent: Invocation, name: string): Entry {
  if (!isRecordedWrite(parent)) throw new TypeError('only a recorded write queues jobs in a paused test');
  const headers = {
    [HEADERS.token]: String(sent.headers[HEADERS.token]),
    [HEADERS.retryJob]: encodeURIComponent(name),
    'content-length': '0',
  };
  const url = JOB_PATH + encodeURIComponent(name);
  return recordedEntry(
    instruments,
    { ...parent, kind: 'call', name: `task ${name}`, original: parent, bringsWork: true, guessedAs: undefined },
    { kind: 'task', name, method: 'POST', url, headers, body: Buffer.alloc(0) },
    ({ status }) => status === 200,
  );
}
