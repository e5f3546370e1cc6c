import { type DeedEvent, type History, isDeed, nodesOf } from '@qflow/checkers';

/** From the proof of a fault at one node to the first deed that undid it there. */
export interface DeedWindow {
  readonly node: string;
  readonly proved: DeedEvent;
  readonly fromNs: number;
  /** Infinite where nothing undid it. */
  readonly toNs: number;
}

/**
 * The times in which nodes were harmed, as surely as can be: what the node does after the deed that undoes the harm is not in
 * them, though the healing is proved only later.
 */
export function deedWindows(history: History, fault: string, ...undo: readonly string[]): readonly DeedWindow[] {
  const deeds = history.events.filter(isDeed);
  return (
    deeds
      .filter(({ f, phase }) => f === fault && phase === 'proved')
      .flatMap((proved) =>
        placesOf(proved).map((node): DeedWindow => {
          const isEnd = (deed: DeedEvent): boolean =>
            (undo.includes(deed.f) && (deed.value as { readonly node?: unknown } | null)?.node === node) ||
            (deed.f === fault && deed.phase === 'healed' && nodesOf(deed).includes(node));
          const undone = deeds.find((deed) => deed.time > injectedNs(history, proved) && isEnd(deed));
          return { node, proved, fromNs: proved.time, toNs: undone?.time ?? Number.POSITIVE_INFINITY };
        }),
      )
      // Undone before it was proved, it may have been proved by something else.
      .filter(({ fromNs, toNs }) => toNs > fromNs)
  );
}

/** When the harm began that was proved later. */
export const injectedNs = ({ events }: History, { time, value }: DeedEvent): number => {
  const { injectedAtMs } = (value ?? {}) as { readonly injectedAtMs?: number };
  return injectedAtMs === undefined ? time : (events[0]?.time ?? 0) + injectedAtMs * 1e6;
};

export const isWithin = ({ fromNs, toNs }: DeedWindow, { time }: { readonly time: number }): boolean =>
  time > fromNs && time < toNs;

/** A fault that every node is to live through harms nobody; its proof tells where it was. */
function placesOf(proved: DeedEvent): readonly string[] {
  const { at = {} } = ((proved.value as { readonly evidence?: unknown } | null)?.evidence ?? {}) as {
    readonly at?: object;
  };
  return nodesOf(proved).length > 0 ? nodesOf(proved) : Object.keys(at);
}
