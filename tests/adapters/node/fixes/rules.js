/** The request gets 409. */
export class Refusal extends Error {}

export function refuseIf(condition) {
  if (condition) throw new Refusal();
}

/** The balance after one purchase. A card holds enough for one. */
export function restOf({ cents }) {
  refuseIf(cents < 60);
  return cents - 60;
}
