import { type FaultEvent, type History, isFaultEvent } from '@qflow/checkers';

export interface Span {
  readonly fromNs: number;
  readonly toNs: number;
}

/** After these a node may be unable to vote until all others are there. */
const disabling: ReadonlySet<string> = new Set(['disks.wipe', 'disks.flip', 'byzantine.lie', 'seats.replace']);

/** The times between two fault events in which nothing is harmed but that nodes are dead, no more of them than the system tolerates. */
export function withBareQuorum({ events }: History): readonly Span[] {
  const faultEvents = events.filter(isFaultEvent);
  const inForce: FaultEvent[] = [];
  const spans: Span[] = [];
  for (const [place, faultEvent] of faultEvents.entries()) {
    if (disabling.has(faultEvent.f)) break;
    if (faultEvent.phase === 'proved') inForce.push(faultEvent);
    const healed = faultEvent.phase === 'healed' ? inForce.findIndex((one) => isSame(one, faultEvent)) : -1;
    if (healed >= 0) inForce.splice(healed, 1);
    // After any other fault event, harm is being done or undone.
    const isSettled = faultEvent.phase === 'proved' || faultEvent.phase === 'healed';
    const dead = inForce.flatMap((one) => harmOf(one).nodes ?? []).length;
    const isBare = inForce.every((one) => one.f === 'crash' && dead <= (harmOf(one).tolerated ?? 0));
    const next = faultEvents[place + 1];
    if (isSettled && dead > 0 && isBare && next !== undefined) spans.push({ fromNs: faultEvent.time, toNs: next.time });
  }
  return spans;
}

const harmOf = ({ value }: FaultEvent) =>
  (value ?? {}) as { readonly nodes?: readonly string[]; readonly tolerated?: number };

const isSame = (one: FaultEvent, other: FaultEvent): boolean =>
  one.f === other.f && String(harmOf(one).nodes) === String(harmOf(other).nodes);
