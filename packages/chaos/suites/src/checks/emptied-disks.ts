import {
  type Checker,
  type History,
  type HistoryEvent,
  isFaultEvent,
  isNodeEvent,
  type Operation,
} from '@qflow/checkers';

/** The fault event that takes everything from the disk of a node, or one of its logs, which may be the one that it answers from by itself. */
export function isEmptied(event: HistoryEvent, node: string): boolean {
  if (!isFaultEvent(event) || event.phase !== 'invoked') return false;
  const value = (event.value ?? {}) as { readonly node?: unknown; readonly log?: unknown };
  return value.node === node && (event.f === 'disks.wipe' || (event.f === 'disks.flip' && value.log !== undefined));
}

/**
 * Whether the node that acknowledged an operation by itself has lost its disk since. It answers for what it has: emptied
 * before anybody else had it, the disk took it along.
 */
export const mayBeGone = (history: History, operation: Operation): boolean =>
  isDoneSince(history, operation, isEmptied);

/** Whether the node that answered has been killed since, and so has lost what it had not synced. */
export const isKilledSince = (history: History, operation: Operation): boolean =>
  isDoneSince(history, operation, isKilled);

const isKilled = (event: HistoryEvent, node: string): boolean =>
  isFaultEvent(event) &&
  event.f === 'processes.kill' &&
  (event.value as { readonly node?: unknown } | null)?.node === node;

function isDoneSince({ events }: History, { invocation, completion }: Operation, isDone: typeof isEmptied): boolean {
  const node = completion?.node ?? invocation.node ?? '';
  return faultEventsIn(events).some((event) => event.index > invocation.index && isDone(event, node));
}

/** Has a checker pass over what nodes reported before they lost their disks: that says nothing of how they end. */
export const onPresentDisks = (checker: Checker): Checker => ({
  ...checker,
  check(history) {
    const faultEvents = faultEventsIn(history.events);
    const isVoid = (report: HistoryEvent): boolean =>
      isNodeEvent(report) &&
      checker.reads?.includes(report.event) === true &&
      faultEvents.some((faultEvent) => faultEvent.index > report.index && isEmptied(faultEvent, report.node));
    return checker.check({ ...history, events: history.events.filter((event) => !isVoid(event)) });
  },
});

/** Checks ask for every operation, and few events are fault events. A history that is still written grows. */
const known = new WeakMap<History['events'], { readonly of: number; readonly faultEvents: History['events'] }>();

function faultEventsIn(events: History['events']): History['events'] {
  if (known.get(events)?.of !== events.length)
    known.set(events, { of: events.length, faultEvents: events.filter(isFaultEvent) });
  return known.get(events)!.faultEvents;
}
