/** How many items at the start pass the test, by binary search. No item that passes may follow one that does not. */
export function countWhile<Item>(sorted: ArrayLike<Item>, passes: (item: Item) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(sorted[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
