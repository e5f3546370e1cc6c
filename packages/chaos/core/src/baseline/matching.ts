import { type Damage, lackingDamage, type Pairing } from './damage.ts';
import type { NameMatcher } from './written-names.ts';

interface Entry {
  readonly finding?: string | undefined;
  readonly damage?: readonly Damage[] | undefined;
}

/** The part of a finding that the gate reads. */
export type Gated = {
  readonly id: string;
  /** Of recorded traffic. */
  readonly seenIn?: readonly (Pairing & { readonly damage: readonly Damage[] })[];
  /** It is a note. */
  readonly onlyWarns?: boolean;
  /** Of all its cases. Timed faults have none. */
  readonly damage?: readonly Damage[];
};

/** The damage of a finding that none of these entries has. */
export const newDamageOf = (
  { damage = [], onlyWarns }: Pick<Gated, 'damage' | 'onlyWarns'>,
  entries: readonly Entry[],
  isSame?: NameMatcher,
): Damage[] =>
  lackingDamage(
    onlyWarns ? damage.map((one) => ({ ...one, warning: true })) : damage,
    entries.flatMap((entry) => entry.damage ?? []),
    isSame,
  );

/** The entry that stands for a finding: that with its id, or else that with most of its damage. Other reads give it another id. */
export function entryOfFinding<One extends Entry>(
  found: Gated,
  entries: readonly One[],
  isSame?: NameMatcher,
): One | undefined {
  const named = entries.find(({ finding }) => finding === found.id);
  if (named !== undefined) return named;
  const lackingIn = (damage: readonly Damage[] = []): number =>
    newDamageOf(
      { ...found, onlyWarns: true },
      [{ damage: damage.filter(({ incidental }) => !incidental) }],
      isSame,
    ).flatMap(({ columns = [''] }) => columns).length;
  const counts = entries.map(({ damage }) => lackingIn(damage));
  const least = Math.min(...counts);
  return least < lackingIn() ? entries[counts.indexOf(least)] : undefined;
}
