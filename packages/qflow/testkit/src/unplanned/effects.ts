/** What a bug did to a swarm run. `worse`: the swarm run passed no more, and did not fail either. */
export type Effect =
  { readonly kind: 'unreached' | 'none' | 'changed' | 'worse' } | { readonly kind: 'found'; readonly reason: string };

/** By `keyOf`. */
export interface Effects {
  get(key: string): Effect | undefined;
  set(key: string, effect: Effect): void;
}

export const keyOf = (bug: string, seed: number): string => `${bug} ${seed}`;

export interface Find {
  readonly seed: number;
  readonly reason: string;
}

/** Counts of swarm runs, each a part of the one before. They end with the first swarm run that found the bug. */
export interface Standing {
  tried: number;
  reached: number;
  changed: number;
  worse: number;
  find: Find | null;
}

export function standingOf(bug: string, lastSeed: number, effects: Effects): Standing {
  const standing: Standing = { tried: 0, reached: 0, changed: 0, worse: 0, find: null };
  for (let seed = 1; seed <= lastSeed && standing.find === null; seed++) {
    const effect = effects.get(keyOf(bug, seed));
    if (effect === undefined) continue;
    standing.tried += 1;
    if (effect.kind !== 'unreached') standing.reached += 1;
    if (effect.kind !== 'unreached' && effect.kind !== 'none') standing.changed += 1;
    if (effect.kind === 'worse') standing.worse += 1;
    if (effect.kind === 'found') standing.find = { seed, reason: effect.reason };
  }
  return standing;
}
