import {
  type Checker,
  type FaultEvent,
  fail,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  type NodeEvent,
  pass,
} from '@qflow/checkers';
import { field } from '../field.ts';

/**
 * To give a sync up and to say so is no fault: its peers may have dropped that snapshot. Reads the fault event `disks.wipe`
 * and the node events `started` `{height}`, `sync-started` `{height}`, `chunk` `{index}`, `sync-resumed` `{height, have}`,
 * `sync-abandoned` and `sync-finished`.
 */
export function resumesSync(): Checker {
  return {
    name: 'resumes-sync',
    meaning: 'A node that dies while it fetches the state goes on with the pieces that it has, and finishes.',
    category: 'liveness',
    reads: ['started', 'sync-started', 'chunk', 'sync-resumed', 'sync-abandoned', 'sync-finished'],

    check({ events }) {
      const open = new Map<string, Open>();
      let resumed = 0;
      let finished = 0;

      for (const event of events) {
        if (isFaultEvent(event) && event.f === 'disks.wipe') open.delete(nodeOf(event));
        if (!isNodeEvent(event) || !event.honest) continue;
        const before = open.get(event.node);
        switch (event.event) {
          case 'started':
            // The blocks in its log have brought it as far as that snapshot would.
            if (numberOf(event, 'height') >= (before?.height ?? Infinity)) open.delete(event.node);
            break;
          case 'sync-started':
            if (before !== undefined && before.chunks > 0) {
              return fail(`${event.node} began its sync anew after ${before.chunks} chunks`, evidence(before, event));
            }
            open.set(event.node, { height: heightOf(event), chunks: 0, last: event });
            break;
          case 'sync-resumed':
            resumed += 1;
            if (before !== undefined && numberOf(event, 'have') < before.chunks) {
              return fail(`${event.node} had ${before.chunks} chunks, and lost some`, evidence(before, event));
            }
            open.set(event.node, { height: heightOf(event), chunks: numberOf(event, 'have'), last: event });
            break;
          case 'chunk':
            open.set(event.node, { height: before?.height, chunks: numberOf(event, 'index'), last: event });
            break;
          case 'sync-abandoned':
            open.delete(event.node);
            break;
          case 'sync-finished':
            finished += 1;
            open.delete(event.node);
            break;
        }
      }
      const [left] = [...open];
      if (left !== undefined) return fail(`${left[0]} never came to the end of its sync`, [{ ...left[1].last }]);
      return resumed > 0 && finished > 0
        ? pass([{ resumed, finished }])
        : inconclusive(`no sync was cut off and ended: ${resumed} resumed, ${finished} finished`);
    },
  };
}

interface Open {
  /** Of the snapshot that the node fetches. */
  readonly height: number | undefined;
  readonly chunks: number;
  readonly last: NodeEvent;
}

const evidence = ({ last }: Open, event: NodeEvent) => [{ ...last }, { ...event }];

const numberOf = (event: NodeEvent, name: string): number => Number(field(event, name) ?? 0);
const heightOf = (event: NodeEvent): number | undefined => field(event, 'height') as number | undefined;
const nodeOf = (event: FaultEvent): string => String(field(event, 'node'));
