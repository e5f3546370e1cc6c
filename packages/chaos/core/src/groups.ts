export type NonEmpty<Item> = [Item, ...Item[]];

export const isNonEmpty = <Item>(items: Item[]): items is NonEmpty<Item> => items.length > 0;

/** `Map.groupBy`, with a type that says that no group is empty. */
export const groupBy = <Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, NonEmpty<Item>> =>
  Map.groupBy(items, (item) => keyOf(item)) as Map<Key, NonEmpty<Item>>;

/** The groups of `groupBy`, without their keys. */
export const groupsOf = <Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): NonEmpty<Item>[] => [
  ...groupBy(items, keyOf).values(),
];
