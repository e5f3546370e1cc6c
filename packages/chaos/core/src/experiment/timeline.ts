import type { ArmedStop } from '../cluster/harms/stop-armed.ts';
import type { Fault } from '../faults/fault.ts';

/** A line in the output of any node. */
export interface LogTrigger {
  /** Text within the line; `*` stands for any text. */
  readonly pattern: string;
  readonly withinMs: number;
  /** Without the line, the fault comes after `withinMs`. Otherwise the run is inconclusive. */
  readonly injectsAnyway?: boolean;
  /** The writer of the line has to be the victim, so the lines of a node under another fault do not count. */
  readonly isOfVictim?: true;
}

/** One entry of the timeline. Times count from the start of the harm window. */
export interface TimelineEntry {
  /** Names this entry, so that a later one can hit the same nodes. */
  readonly label?: string;
  readonly starts:
    | { readonly atMs: number }
    /** The victims are armed at `afterMs` to stop themselves at the event; the fault follows when they have. */
    | {
        readonly afterMs: number;
        readonly when: ArmedStop;
        /** Where the event has not come by then, the fault does. Absent: it waits for the event. */
        readonly orWithinMs?: number | undefined;
      };
  /** From its start on, the fault waits for this line. */
  readonly onLog?: LogTrigger;
  readonly fault: Fault;
  /** Healed alone this long after its proof; absent: with the rest at the end of the harm window. */
  readonly lastsMs?: number;
  /** On a target with promises, `lastsMs` and the rest of the timeline wait until other nodes have taken over. */
  readonly awaitsFailover?: true;
  /** The fault is meant to provoke a reaction. On a target with promises it lasts at least twice as long as a failover takes there. */
  readonly outlastsFailover?: true;
  /**
   * Injected and removed while no client sends anything. Earlier faults under load are removed first. The load resumes at the next
   * entry that is not quiet, or at the end of the timeline.
   */
  readonly quiet?: true;
  /** Waits until all earlier faults are removed and every node reports ready, as an operator does between two steps. */
  readonly whenReady?: true;
  /** Further opportunities for the same harm, each used with probability `failureRate`. */
  readonly repeats?: { readonly everyMs: number; readonly times: number };
  /** Left out, and said to be, where it cannot be done to the target; else the experiment cannot be run there. */
  readonly ifPossible?: true;
  /** Takes the place of a fault that does not fit the size or the quorum of the cluster. */
  readonly otherwise?: Fault;
  /** It only widens the window for another fault, so its verification decides nothing. */
  readonly isAuxiliary?: true;
  /** Checks that judge this harm alone, by name: they are left out with it. */
  readonly judgedBy?: readonly string[];
  /** Comes at `afterMs` where the target does not tell of its moment. Only for a question that is not about that moment. */
  readonly orAtOnce?: true;
}

type EntryOptions = Pick<
  TimelineEntry,
  | 'label'
  | 'onLog'
  | 'lastsMs'
  | 'awaitsFailover'
  | 'outlastsFailover'
  | 'quiet'
  | 'whenReady'
  | 'repeats'
  | 'ifPossible'
  | 'otherwise'
  | 'isAuxiliary'
  | 'judgedBy'
>;

/** The fault, `atMs` after the start of the fault phase. */
export const at = (atMs: number, fault: Fault, options: EntryOptions = {}): TimelineEntry => ({
  ...options,
  starts: { atMs },
  fault,
});

/** The fault, at the very moment in which its victims reach an event: they stop themselves there, and it follows. */
export function when(
  event: string,
  fault: Fault,
  {
    afterMs,
    nth = 1,
    where,
    ...options
  }: EntryOptions & Pick<TimelineEntry, 'orAtOnce'> & { afterMs: number } & Partial<Pick<ArmedStop, 'nth' | 'where'>>,
): TimelineEntry {
  return { ...options, starts: { afterMs, when: { event, nth, ...(where === undefined ? {} : { where }) } }, fault };
}

/** For `repeats`: that many further opportunities, so far apart. */
export const every = (everyMs: number, times: number): { everyMs: number; times: number } => ({ everyMs, times });

/** One entry for each of several moments: failures that are all meant, as those are whose distribution is the question. */
export const inTurn = (
  { fromMs, everyMs, times }: { readonly fromMs: number; readonly everyMs: number; readonly times: number },
  entryAt: (atMs: number) => TimelineEntry,
): readonly TimelineEntry[] => Array.from({ length: times }, (_, place) => entryAt(fromMs + place * everyMs));

/** Milliseconds of so many seconds. */
export const seconds = (count: number): number => count * 1_000;

/** When an entry's harm begins at the earliest. */
export const startOf = ({ starts }: TimelineEntry): number => ('atMs' in starts ? starts.atMs : starts.afterMs);
