import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';
import { fewestParts, firstThatShows, type Shows } from './delta-debugging.ts';
import { simplerValues, simplest } from './simpler-values.ts';

export interface ShrinkRequest {
  /** One that fails. */
  readonly configuration: RunConfiguration;
  /** Whether a run with this configuration fails for the same reason. A configuration that cannot be had does not. */
  readonly fails: Shows<RunConfiguration>;
  /** Whether the time for it is used up. */
  isOver(): boolean;
  /** How many candidates are tried side by side; 1 by default. The outcome does not depend on which ends first. */
  readonly atOnce?: number;
}

export interface Shrunk {
  readonly configuration: RunConfiguration;
  /** How many configurations were tried. */
  readonly tried: number;
  /** False where the time ran out before nothing more could be left out. */
  readonly isMinimal: boolean;
}

/**
 * Reduces a failing configuration to one that still fails and of which no single part can be left out or made simpler:
 * fewer faults first, since each makes a run longer and harder to read, then the rest, until a whole pass changes
 * nothing. All great cuts at once come before everything: where they show it, most is done. Never tries one
 * configuration twice.
 */
export async function shrink({ configuration, fails, isOver, atOnce = 1 }: ShrinkRequest): Promise<Shrunk> {
  const known = new Map<string, boolean>();
  let tried = 0;
  const shows = async (candidate: RunConfiguration): Promise<boolean> => {
    const key = JSON.stringify(candidate);
    const earlier = known.get(key);
    if (earlier !== undefined) return earlier;
    tried += 1;
    const failed = await fails(candidate);
    known.set(key, failed);
    return failed;
  };
  known.set(JSON.stringify(configuration), true);

  const small = simplest(configuration);
  let smallest = !isOver() && (await shows(small)) ? small : configuration;
  let before: RunConfiguration | null = null;
  while (before !== smallest && !isOver()) {
    before = smallest;
    const whole: RunConfiguration = smallest;
    const withOnly = (entries: readonly EntryData[]) => ({ ...whole, timeline: [...entries] });
    const fewest = await fewestParts(whole.timeline, (entries) => shows(withOnly(entries)), isOver, atOnce);
    if (fewest.length < whole.timeline.length) smallest = withOnly(fewest);
    smallest = await simpler(smallest, shows, isOver, atOnce);
  }
  return { configuration: smallest, tried, isMinimal: before === smallest && !isOver() };
}

/** One pass over all that can be simpler: each step that still fails is taken, and the next made of what is left. */
async function simpler(
  whole: RunConfiguration,
  shows: Shows<RunConfiguration>,
  isOver: () => boolean,
  atOnce: number,
): Promise<RunConfiguration> {
  let smallest = whole;
  for (let place = 0; !isOver();) {
    const steps = simplerValues(smallest).slice(place, place + atOnce);
    if (steps.length === 0) break;
    const taken = await firstThatShows(steps, shows, isOver, atOnce);
    if (taken === null) {
      place += steps.length;
    } else {
      place += steps.indexOf(taken);
      smallest = taken;
    }
  }
  return smallest;
}
