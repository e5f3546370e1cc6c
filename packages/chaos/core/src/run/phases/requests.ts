import { isOperation, type OperationEvent } from '@qflow/checkers';
import sortedIndexBy from 'es-toolkit/compat/sortedIndexBy';
import { onlyReads, REFUSED } from '../../cluster/client.ts';
import type { RecordedHistory } from '../../history/record.ts';

export interface Request {
  readonly invocation: OperationEvent;
  /** Absent while the request is open. */
  completion?: OperationEvent;
}

/** Follows a growing history. The returned function gives all requests that were sent since this call, in order. */
export function requestsFromNow(history: Pick<RecordedHistory, 'soFar'>): () => readonly Request[] {
  const requests: Request[] = [];
  const open = new Map<number, Request>();
  let position = history.soFar().events.length;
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

/** The requests that were sent from one time up to another, out of all in their order. */
export function sentBetween(requests: readonly Request[], fromNs: number, toNs = Infinity): readonly Request[] {
  const placeOf = (time: number): number =>
    sortedIndexBy<{ invocation: { time: number } }>(
      requests,
      { invocation: { time } },
      ({ invocation }) => invocation.time,
    );
  return requests.slice(placeOf(fromNs), placeOf(toNs));
}

/** A write that is rightly refused shows service, too. */
export const isAcknowledgedWrite = ({ invocation, completion }: Request): boolean =>
  !onlyReads(invocation) && (completion?.type === 'ok' || completion?.error === REFUSED);
