import { type DeedEvent, type History, isDeed } from '@qflow/checkers';

export interface Span {
  readonly fromNs: number;
  readonly toNs: number;
}

/** After these a node may be unable to vote until all others are there. */
const disabling: ReadonlySet<string> = new Set(['disks.wipe', 'disks.flip', 'byzantine.lie', 'seats.replace']);

/** The times between two deeds in which nothing is harmed but that nodes are dead, no more of them than the system tolerates. */
export function withBareQuorum({ events }: History): readonly Span[] {
  const deeds = events.filter(isDeed);
  const inForce: DeedEvent[] = [];
  const spans: Span[] = [];
  for (const [place, deed] of deeds.entries()) {
    if (disabling.has(deed.f)) break;
    if (deed.phase === 'proved') inForce.push(deed);
    const healed = deed.phase === 'healed' ? inForce.findIndex((one) => isSame(one, deed)) : -1;
    if (healed >= 0) inForce.splice(healed, 1);
    // After any other deed, harm is being done or undone.
    const isSettled = deed.phase === 'proved' || deed.phase === 'healed';
    const dead = inForce.flatMap((one) => harmOf(one).nodes ?? []).length;
    const isBare = inForce.every((one) => one.f === 'crash' && dead <= (harmOf(one).tolerated ?? 0));
    const next = deeds[place + 1];
    if (isSettled && dead > 0 && isBare && next !== undefined) spans.push({ fromNs: deed.time, toNs: next.time });
  }
  return spans;
}

const harmOf = ({ value }: DeedEvent) =>
  (value ?? {}) as { readonly nodes?: readonly string[]; readonly tolerated?: number };

const isSame = (one: DeedEvent, other: DeedEvent): boolean =>
  one.f === other.f && String(harmOf(one).nodes) === String(harmOf(other).nodes);
