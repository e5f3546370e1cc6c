import { group } from 'd3-array';

export type NonEmpty<Item> = [Item, ...Item[]];

export const isNonEmpty = <Item>(items: Item[]): items is NonEmpty<Item> => items.length > 0;

/** `Map.groupBy`, which Node.js 20 lacks. Keys keep the order of their first items; a plain object would sort numeric keys. */
export const groupBy = <Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, NonEmpty<Item>> =>
  group(items, (item) => keyOf(item)) as Map<Key, NonEmpty<Item>>;

/** The groups of `groupBy`, without their keys. */
export const groupsOf = <Item>(items: Iterable<Item>, keyOf: (item: Item) => unknown): NonEmpty<Item>[] => [
  ...groupBy(items, keyOf).values(),
];
