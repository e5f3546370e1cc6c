import { type FaultEvent, type History, isFaultEvent, nodesOf } from '@qflow/checkers';

/** From the proof of a fault at one node to the first fault event that undid it there. */
export interface InjectionWindow {
  readonly node: string;
  readonly proved: FaultEvent;
  readonly fromNs: number;
  /** Infinite where nothing undid it. */
  readonly toNs: number;
}

/**
 * The times in which nodes were harmed, as surely as can be: what the node does after the fault event that undoes the harm is not in
 * them, though the healing is proved only later.
 */
export function injectionWindows(
  history: History,
  fault: string,
  ...undo: readonly string[]
): readonly InjectionWindow[] {
  const faultEvents = history.events.filter(isFaultEvent);
  return (
    faultEvents
      .filter(({ f, phase }) => f === fault && phase === 'proved')
      .flatMap((proved) =>
        placesOf(proved).map((node): InjectionWindow => {
          const isEnd = (faultEvent: FaultEvent): boolean =>
            (undo.includes(faultEvent.f) && (faultEvent.value as { readonly node?: unknown } | null)?.node === node) ||
            (faultEvent.f === fault && faultEvent.phase === 'healed' && nodesOf(faultEvent).includes(node));
          const undone = faultEvents.find(
            (faultEvent) => faultEvent.time > injectedNs(history, proved) && isEnd(faultEvent),
          );
          return { node, proved, fromNs: proved.time, toNs: undone?.time ?? Number.POSITIVE_INFINITY };
        }),
      )
      // Undone before it was proved, it may have been proved by something else.
      .filter(({ fromNs, toNs }) => toNs > fromNs)
  );
}

/** When the harm began that was proved later. */
export const injectedNs = ({ events }: History, { time, value }: FaultEvent): number => {
  const { injectedAtMs } = (value ?? {}) as { readonly injectedAtMs?: number };
  return injectedAtMs === undefined ? time : (events[0]?.time ?? 0) + injectedAtMs * 1e6;
};

export const isWithin = ({ fromNs, toNs }: InjectionWindow, { time }: { readonly time: number }): boolean =>
  time > fromNs && time < toNs;

/** A fault that every node is to live through harms nobody; its proof tells where it was. */
function placesOf(proved: FaultEvent): readonly string[] {
  const { at = {} } = ((proved.value as { readonly evidence?: unknown } | null)?.evidence ?? {}) as {
    readonly at?: object;
  };
  return nodesOf(proved).length > 0 ? nodesOf(proved) : Object.keys(at);
}
