/** The parts of a name such as `shop.orders.place` or `src/orders.ts:Orders.place`, however a user separates them. */
const partsOf = (name: string): readonly string[] =>
  name
    .replace(/^function /, '')
    .replace(/\.(py|[cm]?[jt]sx?)(?=[:#])/, '')
    .split(/[./:#]+/)
    .filter(Boolean);

/** The name of the function alone, or `*`. */
export const lastPartOf = (pattern: string): string => partsOf(pattern).at(-1) ?? '';

/** Whether a line of `entries` names this function. It may leave out the beginning, and `*` stands for one part. */
export function namesFunction(pattern: string, name: string): boolean {
  const wanted = partsOf(pattern);
  const parts = partsOf(name).slice(-wanted.length);
  return wanted.length === parts.length && wanted.every((part, place) => part === '*' || part === parts[place]);
}
