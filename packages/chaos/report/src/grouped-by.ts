/** Each key with its items, in the order of their first appearance. Node.js 20 lacks `Map.groupBy`. */
export function groupedBy<Item, Key>(items: readonly Item[], keyOf: (one: Item) => Key): [Key, [Item, ...Item[]]][] {
  const groups = new Map<Key, [Item, ...Item[]]>();
  for (const one of items) {
    const key = keyOf(one);
    if (groups.has(key)) groups.get(key)!.push(one);
    else groups.set(key, [one]);
  }
  return [...groups];
}
