/**
 * Matches the findings of a run against the entries of a baseline file. The gate, the reports and `--update-baseline` all ask here.
 *
 * An id is not enough: other reads give the same bug another id, and a known bug may begin to do more harm. So the match is by damage.
 * Take an entry with "wrong column in carts (total) after a race at POST /items":
 *
 * - A finding with that damage is known under any id, and the entry accepts it.
 * - A finding with `total` and `count` still belongs to the entry, but `count` is new damage, so nothing accepts it.
 * - If no finding has that damage, the entry is no longer there. It is fixed if the run has tested its paths.
 */
import { type Damage, lackingDamage, type Pairing } from './damage.ts';
import { type NameMatcher, nameMatcher } from './written-names.ts';

interface Entry {
  readonly isExpired?: true | undefined;
  readonly endpoints?: readonly string[] | undefined;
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
function entryOfFinding<One extends Entry>(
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

/** The entry that accepts a finding by its damage. After the `until` of its own entry it fails, although others may have the same damage. */
export function acceptingEntry<One extends Entry>(
  found: Gated,
  entries: readonly One[],
  isSame?: NameMatcher,
): One | undefined {
  const countNew = (some: readonly One[]): number => newDamageOf(found, some, isSame).length;
  if (countNew(entries.filter(({ isExpired }) => !isExpired)) > 0) return undefined;
  const withDamage = entries.filter(({ damage }) => damage !== undefined);
  const own = entryOfFinding(found, withDamage, isSame) ?? withDamage.find((one) => countNew([one]) < countNew([]));
  return own?.isExpired ? undefined : own;
}

/** Compares the endpoints that these entries name with those of a run. */
export const endpointMatcher = (entries: readonly Entry[], ofRun: readonly string[]): NameMatcher =>
  nameMatcher(
    entries.flatMap(({ damage = [], endpoints = [] }) => [
      ...endpoints,
      ...damage.flatMap(({ endpoint }) => endpoint ?? []),
    ]),
    ofRun,
  );

/** Matches all findings of a finished run. @param endpoints the names that the run gives them */
export function matchFindings<Found extends Gated, One extends Entry>(
  findings: readonly Found[],
  entries: readonly One[],
  endpoints: readonly string[],
) {
  const isSame = endpointMatcher(entries, endpoints);
  const damageOfRun = findings.flatMap(({ damage = [] }) => damage);
  return {
    findings: findings.map((found) => {
      const entry = entryOfFinding(found, entries, isSame);
      const isAmong = (some: readonly One[]): boolean => newDamageOf(found, some, isSame).length === 0;
      return {
        ...found,
        entry,
        /** The entries together have all its damage. */
        isKnown: isAmong(entries),
        /** Its own entry has all its damage. */
        isLikeEntry: entry !== undefined && isAmong([entry]),
      };
    }),
    /** Whether the run has shown all the damage of an entry, under whichever ids. */
    isStillThere: ({ damage }: One): boolean =>
      damage !== undefined && lackingDamage(damage, damageOfRun, (name, written) => isSame(written, name)).length === 0,
  };
}
