import { type ChaosTestResults, joinedDamage, joinedPairings, namesBehind, WHOLE_TRAFFIC } from '@qflow/core';
import { type AcceptEntry, acceptancesOf, matchEntries, untestedOf } from '@qflow/report';
import { type Item, sortedSet } from './document.ts';
import { WITHOUT_REASON } from './read.ts';

/** The list `findings` after a run. Damage leaves it only where the run has looked for it again. */
export function findingsAfter(entries: readonly AcceptEntry[], result: ChaosTestResults): readonly Item[] {
  const { findings, isStillThere } = matchEntries(entries, result);
  const open = new Map(entries.map((entry) => [entry, untestedOf(entry, result)]));
  const isOpen = (entry: AcceptEntry): boolean => !entry.experiments?.length || open.get(entry)!.length > 0;
  const kept = entries.flatMap((entry, from): Item | [] => {
    const key = entry.finding!;
    // The file gets today's revision, so it has to hold the entry as it was read.
    const migrated = entry.isOutdated && entry.damage && { damage: entry.damage };
    // Its finding may have another id now, and the user's words about it must not get lost.
    const isAnnotated = entry.isOutdated && (entry.why !== WITHOUT_REASON || entry.until !== undefined);
    const isReplaced = entry.isOutdated && findings.some((one) => one.entry === entry && one.isKnown);
    if (isReplaced && !isOpen(entry)) return [];
    if (isStillThere(entry) || (isAnnotated && !isOpen(entry))) return { key, from, fields: { ...migrated } };
    return isOpen(entry) ? { key, from, fields: { ...migrated, experiments: sortedSet(open.get(entry)!) } } : [];
  });

  // A copy in the baseline file would outlast an entry of `accept` and its `until`.
  const ofConfiguration = acceptancesOf(result).filter(({ file }) => file === undefined);
  const isCovered = (id: string, experiment: string): boolean =>
    ofConfiguration.some(({ hides, experiments }) => hides.includes(id) && experiments.includes(experiment));

  const found = findings.flatMap(({ id, check, title, experiments, damage, seenIn, entry, isKnown }): Item | [] => {
    const isOwn = entry?.finding === id;
    // The reason for one entry says nothing of another finding with further damage.
    const from = entry && (isOwn || isKnown || entry.damage === undefined) ? entries.indexOf(entry) : -1;
    if (from < 0 && (check === WHOLE_TRAFFIC || experiments.every((name) => isCovered(id, name)))) return [];
    const earlier = isOwn && isOpen(entry) ? entry : undefined;
    const names = sortedSet([...experiments.flatMap(namesBehind), ...(earlier ? open.get(earlier)! : [])]);
    // An entry without damage also accepts the damage that only the experiments outside this run show.
    if (damage.length === 0 || (earlier?.experiments?.length && earlier.damage === undefined))
      return { key: id, from, fields: { finding: id, title, experiments: names } };
    const pairings = joinedPairings([...seenIn, ...(earlier?.seenIn ?? [])]).map(({ damage: _, ...one }) => one);
    return {
      key: id,
      from,
      fields: {
        finding: id,
        title,
        experiments: names,
        endpoints:
          pairings.length > 0
            ? sortedSet(
                pairings.flatMap(({ endpoint, partner, partnerPath }) =>
                  partnerPath ? [endpoint, partner!] : endpoint,
                ),
              )
            : undefined,
        damage: joinedDamage([...damage, ...(earlier?.damage ?? [])]),
        seenIn: pairings.length > 0 ? pairings : undefined,
      },
    };
  });
  // Other reads give the same damage another id, and the file need not change for that.
  const isRenamed = ({ key, from }: Item): boolean =>
    from >= 0 &&
    entries[from]!.finding !== key &&
    !entries[from]!.isOutdated &&
    findings.some(({ id, isLikeEntry }) => id === key && isLikeEntry) &&
    isStillThere(entries[from]!);
  return [...kept, ...found.filter((one) => !isRenamed(one))];
}
