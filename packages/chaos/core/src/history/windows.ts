import { type FaultEvent, type History, type HistoryEvent, isFaultEvent, isPhase, nodesOf } from '@qflow/checkers';

/** From one event of a history to another, by their places in it. */
export interface Window {
  /** The fault event that began it. */
  readonly faultEvent: FaultEvent;
  /** Nodes that are harmed in it. */
  readonly harmed: ReadonlySet<string>;
  readonly fromIndex: number;
  readonly fromNs: number;
  readonly toIndex: number;
  readonly toNs: number;
}

/**
 * The windows between changes in who is harmed, as proved: each begins when harm was proved and ends with the next
 * proof, healing, or the phase in which all is healed. What lies between a healing and the next proof is in none, and so is
 * what comes after a cut was taken from its links, until that healing is proved: meanwhile nobody can say who is harmed. Harm
 * that is proved in such a time has its window from the end of it.
 */
export function harmWindows({ events }: History): readonly Window[] {
  const harmed = new Map<string, number>();
  const windows: Window[] = [];
  const rules = new Map<unknown, string>();
  /** Cuts that are gone, and whose healing is not proved. */
  let doubts = 0;
  let waiting: FaultEvent | null = null;
  let open: Pick<Window, 'faultEvent' | 'harmed' | 'fromIndex' | 'fromNs'> | null = null;

  const close = ({ index, time }: HistoryEvent): void => {
    if (open !== null) windows.push({ ...open, toIndex: index, toNs: time });
    open = null;
  };
  for (const event of events) {
    if (isPhase(event) && event.phase === 'heal') close(event);
    if (!isFaultEvent(event)) continue;
    if (event.phase === 'invoked') {
      if (event.f === 'round.end') close(event);
      else if (event.f !== 'links.remove') rules.set(ruleOf(event), event.f);
      else if ((rules.get(ruleOf(event)) ?? 'links.cut') === 'links.cut') {
        // From here on held messages go on, before the healing is proved.
        close(event);
        doubts += 1;
      }
      continue;
    }
    close(event);
    const isProved = event.phase === 'proved';
    for (const node of nodesOf(event)) harmed.set(node, Math.max(0, (harmed.get(node) ?? 0) + (isProved ? 1 : -1)));
    const names = [...harmed].filter(([, times]) => times > 0).map(([name]) => name);
    if (event.f === 'partition' && !isProved) doubts = Math.max(0, doubts - 1);
    if (names.length === 0) doubts = 0;
    if (isProved) waiting = event;
    else if (names.length === 0) waiting = null;
    if (waiting === null || doubts > 0) continue;
    open = { faultEvent: waiting, harmed: new Set(names), fromIndex: event.index, fromNs: event.time };
    waiting = null;
  }
  const last = events.at(-1);
  if (last !== undefined) close(last);
  return windows;
}

const ruleOf = ({ value }: FaultEvent): unknown => (value as { readonly rule?: unknown } | null)?.rule;

/** A time in which links were cut, whatever else was done to nodes meanwhile. */
export interface Partition extends Window {
  /** Nodes that something else harmed in it, too: what they leave undone says nothing of the cut. */
  readonly alsoHarmed: ReadonlySet<string>;
}

/** The windows in which a partition keeps some nodes from every quorum: these are `harmed`, and no others. */
export function partitionsOf({ events }: History): readonly Partition[] {
  const isOther = (event: HistoryEvent): event is FaultEvent =>
    isFaultEvent(event) && event.phase !== 'invoked' && event.f !== 'partition';
  const others = events.filter(isOther);
  const outlasts = (proved: FaultEvent, node: string, { fromIndex }: Window): boolean =>
    !others.some((faultEvent) => {
      const isBefore = faultEvent.index > proved.index && faultEvent.index < fromIndex;
      return (
        faultEvent.f === proved.f && faultEvent.phase === 'healed' && isBefore && nodesOf(faultEvent).includes(node)
      );
    });
  return harmWindows({ events: events.filter((event) => !isOther(event)) })
    .filter(({ harmed }) => harmed.size > 0)
    .map((window) => {
      const begun = others.filter(({ phase, index }) => phase === 'proved' && index < window.toIndex);
      const also = begun.flatMap((faultEvent) =>
        nodesOf(faultEvent).filter((node) => outlasts(faultEvent, node, window)),
      );
      return { ...window, alsoHarmed: new Set(also) };
    });
}
