import { type Effect, type Effects, keyOf, standingOf } from './effects.ts';
import { groupsOf, type Suspect, sift } from './groups.ts';
import { areAlike, isFailure, type Outcome } from './outcome.ts';
import type { Trial } from './trial.ts';

export interface Swarm {
  readonly seed: number;
  /** On the engine as it ships. It is no failure. */
  readonly sound: Outcome;
  run(trial: Pick<Trial, 'bugs' | 'whileLike'>): Promise<Outcome>;
}

/** Writes down the effect of each bug that no earlier swarm run has found, unless that effect is known already. */
export async function tryInSwarm(
  { seed, sound, run }: Swarm,
  bugs: readonly Omit<Suspect, 'chance'>[],
  effects: Effects,
): Promise<void> {
  // A find in a later swarm run does not count: the table names the first.
  const isOpen = ({ name }: Pick<Suspect, 'name'>): boolean =>
    effects.get(keyOf(name, seed)) === undefined && standingOf(name, seed, effects).find === null;

  const suspects: Suspect[] = [];
  for (const { name, rivals } of bugs.filter(isOpen)) {
    const { changed, reached } = standingOf(name, seed, effects);
    // A bug that nobody has tried changes about one swarm run in four.
    if (sound.reached.includes(name)) suspects.push({ name, rivals, chance: (changed + 0.25) / (reached + 1) });
    else effects.set(keyOf(name, seed), { kind: 'unreached' });
  }

  async function changes(names: readonly string[]): Promise<boolean> {
    const isAlone = names.length === 1;
    const outcome = await run(isAlone ? { bugs: names } : { bugs: names, whileLike: sound.marks });
    const isAlike = areAlike(outcome, sound);
    if (isAlone || isAlike) for (const name of names) effects.set(keyOf(name, seed), effectOf(outcome, sound));
    return !isAlike;
  }
  // Other cores find bugs meanwhile.
  for (const group of groupsOf(suspects)) await sift(group.filter(isOpen), changes);
}

function effectOf(outcome: Outcome, sound: Outcome): Effect {
  if (areAlike(outcome, sound)) return { kind: 'none' };
  if (isFailure(outcome)) return { kind: 'found', reason: outcome.reason };
  return { kind: sound.verdict === 'pass' && outcome.verdict !== 'pass' ? 'worse' : 'changed' };
}
