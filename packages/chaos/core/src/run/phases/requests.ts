import { isOperation, type OperationEvent } from '@qflow/checkers';
import { onlyReads, REFUSED } from '../../cluster/client.ts';
import type { RecordedHistory } from '../../history/record.ts';

export interface Request {
  readonly invocation: OperationEvent;
  /** Absent while the request is open. */
  completion?: OperationEvent;
}

/** Follows a growing history. The returned function gives all requests that were sent since this call, in order. */
export const requestsFromNow = (history: Pick<RecordedHistory, 'soFar'>): (() => readonly Request[]) =>
  requestsSince(history, Infinity);

/** The same from a time that has passed. */
export function requestsSince(history: Pick<RecordedHistory, 'soFar'>, fromNs: number): () => readonly Request[] {
  const requests: Request[] = [];
  const open = new Map<number, Request>();
  let position = history.soFar().events.findLastIndex((event) => isOperation(event) && event.time < fromNs) + 1;
  return () => {
    const { events } = history.soFar();
    for (const event of events.slice(position).filter(isOperation)) {
      const request = open.get(event.process);
      if (event.type === 'invoke') {
        const sent = { invocation: event };
        requests.push(sent);
        open.set(event.process, sent);
      } else if (request !== undefined) {
        request.completion = event;
      }
    }
    position = events.length;
    return requests;
  };
}

/** A write that is rightly refused shows service, too. */
export const isAcknowledgedWrite = ({ invocation, completion }: Request): boolean =>
  !onlyReads(invocation) && (completion?.type === 'ok' || completion?.error === REFUSED);
